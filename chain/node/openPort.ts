// Has a server of a node listen.
import type { Server } from 'node:net';
import { listen, type Port } from '../../api/listen.js';
import { NodeError } from './nodeError.js';

/** Rejects with NodeError 'PortInUse'. */
export const openPort = <S extends Server>(server: S, at: Port): Promise<S> => listen(server, at, (message, options) => new NodeError('PortInUse', message, options));
