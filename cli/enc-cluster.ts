#!/usr/bin/env node
// enc-cluster: the programs that run beside a cluster, by one name.
import { VERSION } from '../api/version.js';
import { endAsInit } from './endAsInit.js';
import './restingMemory.js';

const PROGRAMS: Readonly<Record<string, () => Promise<unknown>>> = {
  agent: () => import('../operator/agent/main.js'),
  offer: () => import('../operator/agent/offerMain.js'),
  operator: () => import('../operator/main.js'),
  resolver: () => import('../operator/resolver/main.js'),
  'traffic-light': () => import('../services/trafficLight/main.js'),
  webhooks: () => import('../webhooks/main.js'),
};
const USAGE = `usage: enc-cluster ${Object.keys(PROGRAMS).join('|')} …; enc-cluster agent --help tells its flags`;

endAsInit();
const [name = ''] = process.argv.splice(2, 1);
const program = Object.hasOwn(PROGRAMS, name) ? PROGRAMS[name] : undefined;
if (program) await program();
else if (name === '--version' || name === '-V') process.stdout.write(`${VERSION}\n`);
else {
  const asked = name === '--help' || name === '-h';
  (asked ? process.stdout : process.stderr).write(`${asked || name === '' ? '' : `enc-cluster: there is no ${name}; `}${USAGE}\n`);
  process.exitCode = asked ? 0 : 2;
}
