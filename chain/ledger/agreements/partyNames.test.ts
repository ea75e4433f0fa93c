import { beforeEach, describe, expect, it } from 'vitest';
import { signAgreement } from '../../client/agreementSignatures.js';
import type { ProposalContent } from '../../governanceTypes.js';
import { agreementHash } from '../../signedMessages.js';
import { GovernedChain, governedGenesis } from '../testing/governedChain.js';
import { agreementDeploy, agreementSpec, policyPut, uidOf } from '../testing/samplePayloads.js';
import { keyOf } from '../testing/testGenesis.js';

let chain: GovernedChain;
let version = 0;
function start(protocol: 1 | 2): void {
  chain = new GovernedChain(governedGenesis(protocol === 2 ? { protocol } : {}));
  chain.run('operator', 'policy.put', policyPut());
}
beforeEach(() => start(2));

/** With `processor`, which sends it. `key` names whose key signs as `name`. */
function deploy(name: string, key: string) {
  const parties = [{ name, role: 'party', publicKey: keyOf(key).publicKey }, { name: 'processor', role: 'party', publicKey: keyOf('processor').publicKey }];
  const spec = [key, 'processor'].reduce((signed, signer) => signAgreement(signed, keyOf(signer)), agreementSpec({ parties, version: `${(version += 1)}` }, []));
  return chain.run('processor', 'agreement.deploy', agreementDeploy(`terms-${version}`, { spec }));
}
const decide = (content: ProposalContent) => chain.vote(chain.propose(content, 'processor').transactionId, [0, 1, 2]).at(-1)!;
const replace = (from: string, to: string) => expect(decide({ kind: 'AccountRoles', account: keyOf(to).publicKey, roles: ['party'], replaces: keyOf(from).publicKey })).toMatchObject({ code: 'Executed' });

describe('a party’s name', () => {
  it('is that of its account in the genesis, before it has signed anything', () => {
    expect(deploy('bank', 'made-up')).toMatchObject({ outcome: 'refused', code: 'NameTaken', reason: expect.stringContaining(`bank is the name of key ${keyOf('bank').publicKey}`) as string });
    expect(deploy('bank', 'bank').code).toBe('Deployed');
  });

  it('is otherwise of who signs first, also when that agreement has ended and is gone', () => {
    expect(deploy('clinic', 'bank').code).toBe('Deployed');
    const name = `terms-${version}`;
    const codes = ['bank', 'processor', 'operator'].map((actor) => chain.run(actor, 'agreement.terminate', { name, uid: uidOf(name), reason: 'end' }).code);
    expect(codes).toEqual(['TerminationAsked', 'Terminated', 'Removed']);
    expect(deploy('clinic', 'made-up').code).toBe('NameTaken');
    expect(deploy('clinic', 'bank').code).toBe('Deployed');
  });

  it('goes with a key that the validators replace, and back', () => {
    deploy('bank', 'bank');
    replace('bank', 'second');
    replace('second', 'third');
    expect(['bank', 'second', 'third'].map((key) => deploy('bank', key).code)).toEqual(['NameTaken', 'NameTaken', 'Deployed']);
    replace('third', 'bank');
    expect(['third', 'bank'].map((key) => deploy('bank', key).code)).toEqual(['NameTaken', 'Deployed']);
  });

  it('is anybody’s under version 1, and afterwards of one of those who had it', () => {
    start(1);
    expect(['first', 'second'].map((key) => deploy('clinic', key).code)).toEqual(['Deployed', 'Deployed']);
    expect(deploy('bank', 'made-up').code).toBe('Deployed');
    expect(decide({ kind: 'SecurityPatch', version: 2, height: 1 })).toMatchObject({ code: 'Executed' });
    for (let i = 0; i < 2; i++) chain.pass(1_000);
    expect(['made-up', 'second', 'first'].map((key) => deploy('clinic', key).code)).toEqual(['NameTaken', 'Deployed', 'NameTaken']);
    expect(['made-up', 'bank'].map((key) => deploy('bank', key).code)).toEqual(['NameTaken', 'Deployed']);
  });
});

describe('an agreement', () => {
  const terminate = (actor: string) => chain.run(actor, 'agreement.terminate', { name: 'payments', uid: uidOf('payments'), reason: 'end' }).code;

  it('is sued for and ended by a party’s new key, and no more by the one that was replaced', () => {
    chain.run('operator', 'agreement.deploy', agreementDeploy());
    expect(terminate('bank')).toBe('TerminationAsked');
    replace('bank', 'second');
    const claim = { category: 'Economic', remedy: 'TerminateAgreement', subject: `agreement/${agreementHash(agreementSpec())}`, respondent: keyOf('processor').publicKey, amount: 0, claim: 'a test' } as const;
    expect(chain.run('second', 'case.open', { ...claim, evidence: [] }).code).toBe('Opened');
    expect(['processor', 'second'].map(terminate)).toEqual(['TerminationAsked', 'Terminated']);
  });

  it('that has ended is neither removed nor replaced by a stranger', () => {
    decide({ kind: 'AccountRoles', account: keyOf('visitor').publicKey, roles: ['party'] });
    chain.run('operator', 'agreement.deploy', agreementDeploy());
    expect(['bank', 'processor', 'visitor'].map(terminate)).toEqual(['TerminationAsked', 'Terminated', 'NotPermitted']);
    const parties = ['visitor', 'nobody'].map((name) => ({ name, role: 'party', publicKey: keyOf(name).publicKey }));
    const junk = () => chain.run('visitor', 'agreement.deploy', agreementDeploy('payments', { spec: agreementSpec({ agreementId: 'junk', parties }, ['visitor', 'nobody']) })).code;
    expect([junk(), terminate('bank'), junk()]).toEqual(['NotPermitted', 'Removed', 'Deployed']);
  });

  it('comes into force only under the name and on the chain that were signed for', () => {
    const deployed = (name: string, chainId: string) => chain.run('operator', 'agreement.deploy', agreementDeploy(name, { spec: agreementSpec({ terms: { ...agreementSpec().terms, name: 'payments', chainId } }) }));
    expect(deployed('payments-1', chain.genesis.chainId)).toMatchObject({ code: 'InvalidSpec', reason: expect.stringContaining('the name that the parties sign for') as string });
    expect(deployed('payments', 'staging')).toMatchObject({ code: 'InvalidSpec', reason: expect.stringContaining('spec.terms.chainId') as string });
    expect(deployed('payments', chain.genesis.chainId).code).toBe('Deployed');
  });
});
