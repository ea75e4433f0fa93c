// Answers the commands behind a quote as a TPM 2.0 does, for tests that need no TPM.
import { generateKeyPairSync, sign } from 'node:crypto';
import { sha256 } from '../hash.js';
import type { TpmTransmit } from '../takeTpmQuote.js';

const PCR = Buffer.alloc(32, 0x11);
const hex = (text: string) => Buffer.from(text, 'hex');
const size = (bytes: 2 | 4, value: number) => hex(value.toString(16).padStart(2 * bytes, '0'));
const sized = (content: Buffer) => Buffer.concat([size(2, content.length), content]);

export class PaperTpm {
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  /** Response codes that the next commands get instead of an answer. */
  readonly refusals: number[] = [];
  /** Names of the commands that were answered. */
  readonly answered: string[] = [];

  readonly transmit: TpmTransmit = (command) => {
    const bytes = Buffer.from(command);
    const refusal = this.refusals.shift();
    const [code, body] = refusal === undefined ? ([0, this.#answer(bytes)] as const) : ([refusal, Buffer.alloc(0)] as const);
    return Promise.resolve(Buffer.concat([bytes.subarray(0, 2), size(4, 10 + body.length), size(4, code), body]));
  };

  #answer(command: Buffer): Buffer {
    switch (command.readUInt32BE(6)) {
      case 0x131: {
        this.answered.push('CreatePrimary');
        const spki = this.#keys.publicKey.export({ format: 'der', type: 'spki' });
        const point = [spki.subarray(-64, -32), spki.subarray(-32)].map(sized);
        const made = Buffer.concat([hex('0023000b00050072000000100018000b00030010'), ...point]);
        return Buffer.concat([hex('80000001'), size(4, made.length + 2), sized(made)]);
      }
      case 0x17e:
        this.answered.push('PCR_Read');
        return Buffer.concat([hex('00000001'), command.subarray(10), size(4, 8), ...Array.from({ length: 8 }, () => sized(PCR))]);
      case 0x158:
        this.answered.push('Quote');
        return this.#quote(command);
      default:
        this.answered.push('FlushContext');
        return Buffer.alloc(0);
    }
  }

  /** After header, handle and password come the nonce, the scheme and the selection. */
  #quote(command: Buffer): Buffer {
    const at = 10 + 4 + 13;
    const nonce = command.subarray(at, at + 2 + command.readUInt16BE(at));
    const selection = command.subarray(at + nonce.length + 2);
    const digest = Buffer.from(sha256(...Array.from({ length: 8 }, () => PCR)));
    const attested = Buffer.concat([hex('ff5443478018'), sized(hex('abcd')), nonce, Buffer.alloc(25), selection, sized(digest)]);
    const signature = sign('sha256', attested, { key: this.#keys.privateKey, dsaEncoding: 'ieee-p1363' });
    const parameters = Buffer.concat([sized(attested), hex('0018000b'), sized(signature.subarray(0, 32)), sized(signature.subarray(32))]);
    return Buffer.concat([size(4, parameters.length), parameters]);
  }
}
