import { mkdirSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { NodeError } from '../../chain/node/nodeError.js';
import { KubeError } from '../../kube/kubeError.js';
import { CliError, endingOf } from './cliError.js';

function thrown(by: () => unknown): unknown {
  try {
    return by();
  } catch (error) {
    return error;
  }
}

describe('endingOf', () => {
  it.each<[string, unknown, number, RegExp]>([
    ['bad input', new CliError('--to 9: the last final block is 3'), 2, /^--to 9: the last final block is 3$/],
    ['what did not hold', new CliError('not\nverified', 1), 1, /^not verified$/],
    ['a validator that needs a cure', new NodeError('PortInUse', 'port 1 is in use'), 2, /^port 1 is in use$/],
    ['an API server that refuses', new KubeError('Forbidden', 403, 'GET /api: no right'), 1, /^the API server refused, or did not answer: GET \/api: no right$/],
    ['a folder that cannot be made', thrown(() => mkdirSync('/proc/none/such')), 2, /^\/proc\/none\/such: its folder is not there$/],
    ['a full disk', thrown(() => writeFileSync('/dev/full', 'a key')), 1, /^a file could not be written: its disk is full$/],
    ['its own fault, with the place and no trace', thrown(() => (undefined as unknown as { a: string }).a), 1, /^Cannot read .*\(cliError\.test\.ts:\d+\); this is a fault of the program, please report it$/],
  ])('tells %s in one line', (_name, error, exitCode, line) => expect(endingOf(error)).toEqual({ exitCode, line: expect.stringMatching(line) as string }));
});
