// Where the notice of an obligation `notify` can go: a URL that takes a POST, and no address that only this cluster's own machines can ask.
import { BlockList, isIP } from 'node:net';

/** Of the asker itself, of its link and node (cloud metadata), and of nobody in particular. */
const FORBIDDEN = new BlockList();
const SUBNETS: readonly [string, number, 'ipv4' | 'ipv6'][] = [
  ['0.0.0.0', 8, 'ipv4'],
  ['127.0.0.0', 8, 'ipv4'],
  ['169.254.0.0', 16, 'ipv4'],
  ['224.0.0.0', 3, 'ipv4'],
  // Metadata of Alibaba Cloud, Oracle Cloud and Azure.
  ['100.100.100.200', 32, 'ipv4'],
  ['192.0.0.192', 32, 'ipv4'],
  ['168.63.129.16', 32, 'ipv4'],
  ['::', 127, 'ipv6'],
  ['fe80::', 10, 'ipv6'],
  ['ff00::', 8, 'ipv6'],
  // Metadata of AWS, Google Cloud and Oracle Cloud.
  ['fd00:ec2::', 64, 'ipv6'],
  ['fd20:ce::254', 128, 'ipv6'],
  ['fd00:c1::a9fe:a9fe', 128, 'ipv6'],
  // NAT64 of loopback and link-local addresses.
  ['64:ff9b::7f00:0', 104, 'ipv6'],
  ['64:ff9b::a9fe:0', 112, 'ipv6'],
];
for (const [address, prefix, family] of SUBNETS) FORBIDDEN.addSubnet(address, prefix, family);

/** To be asked after names are resolved. */
export const isForbiddenAddress = (address: string): boolean => isIP(address) === 0 || FORBIDDEN.check(address, isIP(address) === 6 ? 'ipv6' : 'ipv4');

const IN_CLUSTER = /\.svc(\.cluster\.local)?$/;
const CURE = 'name a URL that takes a POST, as https://privacy.example/notices, or http://NAME.NAMESPACE.svc:PORT/PATH inside the cluster';

/** Why no notice can be sent there, and the cure. */
export function recipientFault(to = ''): string | undefined {
  const url = URL.parse(to);
  if (!url) return `is no URL; ${CURE}`;
  const { protocol, hostname, username, password } = url;
  const address = hostname.replace(/^\[(.*)\]$/, '$1');
  if (username !== '' || password !== '') return 'has a user or password in it, which everybody could read; leave them out';
  if (hostname === 'localhost' || (isIP(address) > 0 && isForbiddenAddress(address))) return `names an address of the sender's own machine or network link; ${CURE}`;
  return protocol === 'https:' || (protocol === 'http:' && IN_CLUSTER.test(hostname)) ? undefined : `is no https URL; ${CURE}`;
}
