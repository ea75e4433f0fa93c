// What a program says of the cluster as it sees it. One validator can keep that for 900 blocks, while its sender has given it up and gone on: so it says of when it is.

export interface Dated {
  /** Time of the last block that its sender had seen, ms since the epoch; left out until protocol version 2. */
  asOf?: number;
}

/** Their payloads are `Dated`. */
export const DATED: ReadonlySet<string> = new Set(['node.report', 'node.beat', 'node.lost', 'endpoint.beat', 'placement.request', 'placement.transition']);
