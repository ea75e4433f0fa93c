// The form of a node's status, for who reads more of it than its height.
import { array, integer, json, literal, nullable, object, text, type Shape } from '../../receipts/shape.js';
import { open } from '../client/answers.js';
import type { NodeStatus } from './api/context.js';

const LAST_DATE = 8.64e15;
const peer = open(object({ address: text(1, 512), connected: literal(true, false), lastHeight: nullable(integer()) }), ['address', 'connected', 'lastHeight']);
const halt = open(object({ since: integer(0, LAST_DATE), missing: array(json, 0, 1_000) }), ['since', 'missing']);
const told = { height: integer(), address: text(0, 512), index: nullable(integer()), syncing: literal(true, false), validators: array(peer, 0, 1_000), halted: nullable(halt) };
const standing = open(object(told, { quorum: integer() }), [...Object.keys(told), 'quorum']);

/** Checks who it is, how far, what it says of the validators, and its halt. */
export const nodeStatusAnswer: Shape<NodeStatus> = (value, path) => {
  standing(value, path);
  return value as NodeStatus;
};
