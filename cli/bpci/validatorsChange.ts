// A change of the validator set as a file that goes from hand to hand: proposed on top of the set in force, signed, sent.
import { existsSync } from 'node:fs';
import { oneLine } from '../../api/oneLine.js';
import { signEd25519, verifyEd25519 } from '../../crypto/ed25519.js';
import { fromHex, toHex } from '../../crypto/encoding.js';
import { validatorSetShape } from '../../receipts/chainShapes.js';
import { object, ShapeError, type Shape } from '../../receipts/shape.js';
import { quorum } from '../../receipts/quorum.js';
import type { Validator, ValidatorSet } from '../../receipts/types.js';
import { validatorsHash } from '../../receipts/validatorSet.js';
import { Refusal } from '../../chain/ledger/ledgerError.js';
import { changedSet, mustHavePorts } from '../../chain/ledger/validators/changedSet.js';
import { changeMessage } from '../../chain/ledger/validators/changeMessage.js';
import { newValidator, validatorPayloads } from '../../chain/ledger/validators/validatorShapes.js';
import { homeFiles, loadGenesis } from '../../chain/node/config.js';
import { createFile, disk, replaceFile } from '../../chain/node/storage/durableFile.js';
import { loadValidatorKeys } from '../../chain/client/keyFile.js';
import type { NewValidator, UnsignedValidatorsChange, ValidatorsChange, ValidatorSetRecord } from '../../chain/types.js';
import { inputName, readJsonInput, STANDARD_INPUT } from '../readInput.js';
import { CliError } from './cliError.js';
import { jsonBytes } from './jsonFile.js';
import { submitted, type SignedFlags } from './submitTransaction.js';
import { facts } from './table.js';

export interface ProposeFlags {
  /** Of the chain, the earliest first. */
  sets: ValidatorSetRecord[];
  add?: string[];
  remove?: string[];
  reason: string;
  /** ms since the epoch; none under protocol version 1. */
  expiresAt?: number | undefined;
  out: string;
}
/** What goes from hand to hand. */
interface ChangeFile {
  change: ValidatorsChange;
  /** That it is made on, whose members may sign. The change names its hash, so a made-up one is of no use. */
  set: ValidatorSet;
}

const neededOf = ({ validators, quorumPercent }: ValidatorSet): number => quorum(validators.length, quorumPercent);

/** Only under protocol version 2 has a change a date. */
const setAfter = (set: ValidatorSet, change: UnsignedValidatorsChange): ValidatorSet => orCliError(() => changedSet(set, change, change.expiresAt === undefined ? 1 : 2));

const validity = ({ expiresAt }: UnsignedValidatorsChange): string => (expiresAt === undefined ? 'for as long as the set stays' : `until ${new Date(expiresAt).toISOString()}`);

export async function propose({ sets, add = [], remove = [], reason, expiresAt, out }: ProposeFlags): Promise<string> {
  if (existsSync(out)) throw new CliError(`--out ${out}: the file is there already; nothing was overwritten, name another one`);
  const { hash, since, set } = sets.at(-1)!;
  const change: UnsignedValidatorsChange = {
    expectedSetHash: hash,
    expectedSince: since,
    add: add.map(readCandidate),
    remove: remove.map((name) => memberNamed(set, name).ed25519PublicKey),
    reason,
    ...(expiresAt === undefined ? {} : { expiresAt }),
  };
  orCliError(() => mustHavePorts(change.add));
  const next = setAfter(set, change);
  const waits = neededOf(next) > next.validators.length - add.length;
  const file: ChangeFile = { change: { ...change, signatures: [] }, set };
  await createFile(disk, out, jsonBytes(file), 0o644);
  return facts([
    ['from', `${set.validators.length} validators: ${names(set)}`],
    ['to', `${next.validators.length} validators: ${names(next)}${waits ? `; a block needs ${neededOf(next)} of them, so the chain stands still unless who comes is running` : ''}`],
    ['counts', validity(change)],
    ['needs', `${neededOf(set)} signatures of the present members: bpci validators sign ${out} --home DIR${remove.length > 0 ? `; under protocol version 2 among them those of ${remove.join(', ')}, or it takes a NodeRemoval vote with evidence` : ''}`],
  ]);
}

function described({ change, set }: ChangeFile): string {
  const { add, remove, reason } = change;
  const nameOf = (key: string) => set.validators.find(({ ed25519PublicKey }) => ed25519PublicKey === key)?.address ?? 'nobody in the set';
  const steps = [...add.map(({ address, ed25519PublicKey, endpoint }) => `adds ${address} (key ${ed25519PublicKey}) at ${endpoint}`), ...remove.map((key) => `removes ${nameOf(key)} (key ${key})`)];
  return oneLine(`the change ${steps.join(', ')}; it can be sent ${validity(change)}; reason: ${JSON.stringify(reason)}`);
}

/** Signs what the file says, with the key of a member's home, for the chain of that home; returned is what that was. Of '-' the input is signed and returned, and `tell` is told. */
export async function sign(name: string, home: string, tell: (text: string) => void): Promise<string> {
  const file = readChange(name);
  const { change, set } = file;
  const { validators } = set;
  const files = homeFiles(home);
  const { ed25519 } = loadValidatorKeys(files.key);
  const { chainId } = loadGenesis(files.genesis, files.checked);
  const member = validators.find(({ ed25519PublicKey }) => ed25519PublicKey === ed25519.publicKey);
  if (!member) throw new CliError(`--home ${home}: its key ${ed25519.publicKey} is no member of the set that the change is made on; ${names(set)} may sign`);
  const message = changeMessage(chainId, change);
  const others = change.signatures.filter(({ validator }) => validator !== ed25519.publicKey);
  const wrong = others.find(({ validator, signature }) => !verifyEd25519(validator, message, fromHex(signature, 64)));
  if (wrong) throw new CliError(`${name}: the signature of ${wrong.validator} does not fit; the change was edited after it was signed, propose it anew`);
  const signatures = [...others, { validator: ed25519.publicKey, signature: toHex(signEd25519(ed25519.privateKey, message)) }];
  const signed: ChangeFile = { ...file, change: { ...change, signatures } };
  if (name === STANDARD_INPUT) {
    tell(described(file));
    return JSON.stringify(signed, null, 2);
  }
  await replaceFile(disk, name, jsonBytes(signed), 0o644);
  const needed = neededOf(set);
  return `${described(file)}\n${member.address} has signed: ${signatures.length} of ${validators.length}, ${needed} are needed${signatures.length >= needed ? `; send it with "bpci validators submit ${name}"` : ''}`;
}

/** `sets`: of the chain, the earliest first. The ledger would tell whoever sends a change twice to propose it anew. */
export async function submit(name: string, sets: readonly ValidatorSetRecord[], flags: SignedFlags): Promise<string> {
  const { change, set } = readChange(name);
  const wanted = validatorsHash(setAfter(set, change));
  const latest = sets.at(-1)!;
  if (latest.hash === wanted && change.add.every(({ ed25519PublicKey, endpoint }) => latest.endpoints[ed25519PublicKey] === endpoint))
    throw new CliError(`FILE ${inputName(name)}: that change is made already, and nothing was sent; from block ${latest.since} on the validators are ${names(latest.set)}`);
  return submitted(flags, 'validators.change', change);
}

function memberNamed({ validators }: ValidatorSet, name: string): Validator {
  const member = validators.find(({ address }) => address === name);
  if (!member) throw new CliError(`--remove ${name}: the set has ${validators.map(({ address }) => address).join(', ')}`);
  return member;
}

function readCandidate(file: string): NewValidator {
  return readAs(file, newValidator, '--add');
}

const changeFile: Shape<ChangeFile> = object({
  change: validatorPayloads['validators.change'],
  set: validatorSetShape,
});

function readChange(file: string): ChangeFile {
  const read = readAs(file, changeFile, 'FILE');
  if (validatorsHash(read.set) !== read.change.expectedSetHash) throw new CliError(`FILE ${inputName(file)}: its set is not the one that the change is made on; propose it anew`);
  return read;
}

function readAs<T>(file: string, shape: Shape<T>, what: string): T {
  try {
    return shape(readJsonInput(what, file), 'it');
  } catch (cause) {
    if (!(cause instanceof ShapeError)) throw cause;
    throw new CliError(`${what} ${inputName(file)}: ${cause.message}`, 2, { cause });
  }
}

function orCliError<T>(work: () => T): T {
  try {
    return work();
  } catch (cause) {
    if (cause instanceof Refusal) throw new CliError(`${cause.message} (${cause.code})`, 2, { cause });
    throw cause;
  }
}

const names = ({ validators }: ValidatorSet): string => validators.map(({ address }) => address).join(', ');
