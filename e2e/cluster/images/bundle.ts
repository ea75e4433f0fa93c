// The programs of the chart's pods, each from a few files instead of up to a thousand: they start sooner and hold less memory (ADR 26).
import path from 'node:path';
import { rolldown } from 'rolldown';
import { writeFiles, type TarFile } from './tar.js';

const PROGRAMS = ['cli/bpci', 'cli/enc-cluster'];
/** Found in node_modules when a program runs, as is whatever it loads by createRequire: one is native, one only for kubeconfigs with plugins, and one reads its large tables of encodings only on demand. */
const EXTERNAL = ['lmdb', '@kubernetes/client-node', 'iconv-lite'];

/** An `import` of one of Node's own modules reads all its exports, and so loads some thirty modules that nothing here uses. */
function withoutBuiltinImports(code: string): string {
  return code.replace(/^import (\w+)?(?:, )?(\{[^}]*\})? from ("node:[\w/]+");$/gm, (_, whole: string | undefined, members: string | undefined, module: string) =>
    [whole, members?.replaceAll(' as ', ': ')].flatMap((bound) => (bound ? `const ${bound} = globalThis.process.getBuiltinModule(${module});` : [])).join(' '),
  );
}

/** Of what is compiled in `dist`; by their names there. The programs' own files are among them, and take the place of the compiled ones. Rejects on whatever the bundler warns of. */
export async function bundlePrograms(dist: string, programs = PROGRAMS): Promise<TarFile[]> {
  const bundle = await rolldown({
    input: Object.fromEntries(programs.map((name) => [name, path.join(dist, `${name}.js`)])),
    platform: 'node',
    external: EXTERNAL,
    onLog: (level, log, handle) => handle(level === 'warn' ? 'error' : level, log),
    experimental: { attachDebugInfo: 'none' },
  });
  try {
    const { output } = await bundle.generate({
      // As deep as cli/bpci/start.js, which finds the program by its own place.
      chunkFileNames: 'cli/chunks/[name].js',
      // Names reach messages, and those are in receipts: all validators must have the same, bundled or not.
      keepNames: true,
      comments: false,
      // V8 keeps all source text, with two bytes for each character if one is beyond Latin-1.
      charset: 'ascii',
    });
    return output.flatMap((file) => (file.type === 'chunk' ? [{ name: file.fileName, content: Buffer.from(withoutBuiltinImports(file.code)), mode: 0o755 }] : []));
  } finally {
    await bundle.close();
  }
}

/** Writes them under those names. They find node_modules and package.json in a folder above `into`. */
export async function writeBundledPrograms(dist: string, into: string, programs = PROGRAMS): Promise<void> {
  writeFiles(await bundlePrograms(dist, programs), into);
}
