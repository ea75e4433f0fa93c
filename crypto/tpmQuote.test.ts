// What is no quote of these PCRs, although a TPM may have signed it.
import { expect, it } from 'vitest';
import { takeTpmQuote } from './takeTpmQuote.js';
import { PaperTpm } from './testing/paperTpm.js';
import { forgedQuote, quoteFault } from './tpmQuote.js';

const nonce = new Uint8Array(32).fill(7);
const quote = await takeTpmQuote(new PaperTpm().transmit, nonce, [0, 1, 2, 3, 4, 5, 6, 7]);
/** One list, of the SHA-256 bank, three bytes long: PCRs 0 to 7. */
const SELECTION = '00000001000b03ff0000';

it('takes no values for those of other PCRs, whose digest is the same', () => {
  const { '7': last, ...others } = quote.pcrs;
  const renumbered = { ...quote, pcrs: { ...others, '8': last! } };
  expect([quoteFault(quote, nonce), quoteFault(renumbered, nonce), forgedQuote(renumbered)]).toEqual([undefined, 'OtherPcrs', 'OtherPcrs']);
});

it.each<[name: string, from: string | RegExp, to: string]>([
  ['what the TPM did not make itself, and signs for whoever asks', /^ff544347/, '00544347'],
  ['an attestation of the time', /^ff5443478018/, 'ff5443478019'],
  ['two lists of PCRs', SELECTION, '00000002000b03ff0000'],
  ['the SHA-1 bank', SELECTION, '00000001000403ff0000'],
  ['no PCR', SELECTION, '00000001000b03000000'],
  ['a byte after its end', /$/, '00'],
])('takes %s for no quote, and for no proof of a forgery', (_name, from, to) => {
  const other = { ...quote, attested: quote.attested.replace(from, to) };
  expect([quoteFault(other, nonce), forgedQuote(other)]).toEqual(['NotAQuote', undefined]);
});
