// Real nodes run their pods on this machine.
import { allPids, readProcess } from '../cluster/processes/processIdentity.js';

/** Of one of the pod's programs. */
export const pidOf = ({ metadata: { uid } }: { metadata: { uid: string } }): number =>
  allPids().find((pid) => readProcess(pid, 'cgroup')?.includes(uid) && readProcess(pid, 'comm')?.trim() !== 'pause')!;
