// Signatures under what one operator leaves to the next: each replica has a key of its own, and the ledger says whose count.
import { signEd25519, verifyEd25519 } from '../../crypto/ed25519.js';
import { fromHex, toHex, utf8 } from '../../crypto/encoding.js';
import { stateKeys, type AccountRecord } from '../types.js';
import type { AccountKey } from './keyFile.js';
import type { ChainClient } from './types.js';

export interface JournalSignatures {
  /** `<public key> <signature> <text>` */
  sign(name: string, text: string): string;
  /** The text; undefined unless an account with the role operator signed it under this name. Rejects with ChainError when the ledger cannot be asked. */
  open(name: string, signed: string): Promise<string | undefined>;
}

const SIGNED = /^([0-9a-f]{64}) ([0-9a-f]{128}) (.*)$/s;

export function journalSignatures(client: Pick<ChainClient, 'chainId' | 'getState'>, key: AccountKey): JournalSignatures {
  const message = (name: string, text: string) => utf8(`enc-operator-journal-v1\0${client.chainId}\0${name}\0${text}`);
  return {
    sign: (name, text) => `${key.publicKey} ${toHex(signEd25519(key.privateKey, message(name, text)))} ${text}`,
    async open(name, signed) {
      const [, signer, signature = '', text = ''] = SIGNED.exec(signed) ?? [];
      if (signer === undefined || !verifyEd25519(signer, message(name, text), fromHex(signature))) return undefined;
      const { value: account } = await client.getState<AccountRecord>(stateKeys.account(signer));
      return account?.roles.includes('operator') ? text : undefined;
    },
  };
}
