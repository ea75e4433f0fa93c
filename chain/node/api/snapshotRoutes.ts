// GET /v1/snapshot, /v1/snapshot/{height}/{depth}/{part}: the state at an earlier height in parts, for relays that start far behind and for who executes old blocks again.
import type { Request } from 'express';
import { Gate } from '../../../api/gate.js';
import { ApiError } from './apiError.js';
import type { ApiContext } from './context.js';
import type { Parameter, Route } from './route.js';

const number = (name: string, description: string): Parameter => ({ name, in: 'path', description, type: 'integer', required: true });

/** Each holds a few copies of up to 4 MB, and takes one of the threads that also write votes. */
const READ_AT_ONCE = 2;

export function snapshotRoutes({ snapshots }: Pick<ApiContext, 'snapshots'>): Route[] {
  const gate = new Gate(READ_AT_ONCE);
  /** Addresses take turns; nothing is read for who has gone. */
  const inTurn = <T>({ socket }: Request, read: () => Promise<T>) => gate.through(async () => (socket.destroyed ? undefined : read()), [socket.remoteAddress ?? '']);
  return [
    {
      method: 'get',
      path: '/v1/snapshot',
      summary: 'The newest snapshot of the state: its certified header, the steps to the set that certified it, and what each part must give',
      parameters: [{ name: 'to', in: 'query', description: 'the newest of this block or before instead', type: 'integer' }],
      answer: { type: 'object', required: ['version', 'header', 'certificate', 'steps', 'depth', 'parts', 'edge'] },
      handle: async ({ to }, request) => {
        const manifest = await inTurn(request, () => snapshots.latest(to as number | undefined));
        if (!manifest) throw new ApiError('NotFound', `this node has no snapshot${to === undefined ? '' : ` of block ${to} or before`}; ask another`);
        return manifest;
      },
    },
    {
      method: 'get',
      path: '/v1/snapshot/{height}/{depth}/{part}',
      summary: 'The records of one part of a snapshot: [key, value] pairs; of a part above 4 MB, {from, of, base64}: a piece of its file, which has a pair on each line',
      parameters: [number('height', "the snapshot's height"), number('depth', "the snapshot's depth"), number('part', 'a part, from 0'), { name: 'from', in: 'query', description: 'the byte at which the piece begins', type: 'integer' }],
      answer: { type: ['array', 'object'] },
      handle: async ({ height, depth, part, from }, request, response) => {
        const records = await inTurn(request, () => snapshots.part(height as number, depth as number, part as number, from as number | undefined));
        if (records === undefined) throw new ApiError('NotFound', `there is no part ${part} of a snapshot at ${height}; the newest is in /v1/snapshot`);
        response.type('application/json').send(records);
        return undefined;
      },
    },
  ];
}
