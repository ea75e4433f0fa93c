import { describe, expect, it } from 'vitest';
import { ChainError } from '../../chain/client/chainError.js';
import { CliError } from '../bpci/cliError.js';
import { encEnding } from './encEnding.js';

const faults = ['http://a', 'http://b'].map((endpoint) => ({ endpoint, fault: 'there is no receipt x' }));

describe('encEnding', () => {
  it.each<[string, unknown, number, string]>([
    ['bad input', new CliError('--for x: is no kind'), 2, '--for x: is no kind'],
    ['what does not hold', new CliError('not verified: \u0011 "x"', 1), 1, 'not verified:   "x"'],
    ['a fault of the program', new TypeError('x is undefined'), 2, expect.stringMatching(/^x is undefined.*please report it$/) as string],
    ['a bad key file', new ChainError('BadKeyFile', 'key file k is malformed'), 2, 'key file k is malformed'],
    ['nobody who answers', new ChainError('Unreachable', 'no validator answered', { faults }), 2, 'no validator answered; are the validators running, and does --endpoints name enough of them?'],
    ['a key without an account', new ChainError('Unreachable', 'no account', { stored: 'ab', refusal: { code: 'UnknownSender', message: '' } }), 2, expect.stringMatching(/^no account, or .* bpci stake bond .* --amount 1; if others took it, or that is a lie, it may be executed .* verify ab /) as string],
    ['what too few have stored', new ChainError('Unreachable', 'by 1', { stored: 'ab' }), 2, 'by 1; it may be executed all the same: look with kubectl enc verify ab before you send it again'],
    ['what nobody answered for', new ChainError('Unreachable', 'by 0', { stored: 'ab', faults }), 2, expect.stringMatching(/^by 0; it may be executed .* verify ab .*; are the validators running/) as string],
    ['the genesis of another chain', new ChainError('Unverified', 'no answer verifies'), 2, 'no answer verifies; are --genesis, and --validator-changes if you give them, those of this chain?'],
    ['what no validator has, once', new ChainError('NotFound', 'http://a: there is no receipt x; http://b: there is no receipt x', { faults }), 1, 'there is no receipt x'],
  ])('tells %s in one line', (_name, error, exitCode, line) => expect(encEnding(error)).toEqual({ exitCode, line }));
});
