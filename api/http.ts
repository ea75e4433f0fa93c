// node:http for programs that run for long. An `import` of it reads all its exports, and from Node.js 22 on that loads undici, for WebSocket: 3 MiB of each program.
export const http = process.getBuiltinModule('node:http');
