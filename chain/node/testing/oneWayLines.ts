// Lines to validators that can be made to carry nothing but transactions: whoever uses them falls behind, and is still heard.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { passOn } from './passOn.js';

export async function oneWayLines(validators: readonly string[]) {
  let isOneWay = false;
  const servers = validators.map((endpoint) =>
    createServer((request, response) => (isOneWay && request.method === 'GET' ? void response.destroy() : passOn(endpoint, request, response))).listen(0, '127.0.0.1'),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  return {
    endpoints: servers.map((server) => `http://127.0.0.1:${(server.address() as AddressInfo).port}`),
    withholdBlocks(): void {
      isOneWay = true;
      for (const server of servers) server.closeAllConnections();
    },
    close: () => servers.forEach((server) => server.close().closeAllConnections()),
  };
}
