// Notices go to who can take them, and never to what only the sender can reach.
import { expect, it } from 'vitest';
import { isForbiddenAddress, recipientFault } from './noticeRecipient.js';

it.each([
  ['https://privacy.bank.example/notices?team=dpo', undefined],
  ['https://10.1.2.3:8443/', undefined],
  ['http://notices.privacy.svc:8080/in', undefined],
  ['http://notices.privacy.svc.cluster.local/', undefined],
  ['privacy@bank.example', /no URL.*https:/],
  ['mailto:privacy@bank.example', /no https URL/],
  [undefined, /no URL/],
  ['http://privacy.bank.example/', /no https URL/],
  ['http://notices.privacy.svc.evil.example/', /no https URL/],
  ['https://user:secret@bank.example/', /password/],
  ['https://localhost/', /own machine/],
  ['https://2130706433/', /own machine/],
  ['https://[::ffff:127.0.0.1]/', /own machine/],
  ['https://169.254.169.254/latest/meta-data', /own machine/],
])('%s', (to, fault) => (fault === undefined ? expect(recipientFault(to)).toBeUndefined() : expect(recipientFault(to)).toMatch(fault)));

it('says the same of a name with an umlaut, however often it is asked', () => {
  const to = JSON.parse('"https://behörde.example/notices"') as string;
  expect(new Set(Array.from({ length: 100_000 }, () => recipientFault(to)))).toEqual(new Set([undefined]));
});

it.each(['127.0.0.1', '0.0.0.0', '169.254.169.254', '100.100.100.200', '::1', '::', 'fe80::1', 'fd00:ec2::254', 'fd20:ce::254', 'fd00:c1::a9fe:a9fe', '::ffff:169.254.169.254', '::ffff:a9fe:a9fe', '64:ff9b::a9fe:a9fe', '255.255.255.255', 'nonsense'])(
  '%s is forbidden',
  (address) => expect(isForbiddenAddress(address)).toBe(true),
);
it.each(['10.0.0.1', '192.168.1.1', '93.184.215.14', '2001:db8::1', 'fd12::1'])('%s is not', (address) => expect(isForbiddenAddress(address)).toBe(false));
