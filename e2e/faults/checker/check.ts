// Re-derives from validators' own files what they promised: one block at each height, certified; a state that leads to its root and holds the genesis' money; nothing acknowledged lost; no pod bound without a certified placement, none let out of its regions; no vote contradicted.
import type { Claims } from './claims.js';
import { verifyAll, type ValidatorSet } from './certificates.js';
import { blockHash, GrowingTree, leaf, sha256, treeRoot, canonical, type Certificate } from './format.js';
import { conserved, type GenesisMoney } from './money.js';
import { OneReceiptEach } from './receipts.js';
import { RequiredRegions } from './regions.js';
import { stateRoot } from './stateRoot.js';
import { openChain, votesOf, type StoredBlock, type StoredChain, type Vote } from './stored.js';

export interface Finding {
  what: string;
  holds: boolean;
  detail: string;
}
export interface Checked {
  findings: Finding[];
  /** Acknowledged verdicts, receipts and pods that no block has. */
  lost: number;
  heights: number;
  /** By validator: the root of its stored state, null where that is not its last header's. */
  stateRoots: (string | null)[];
}
export interface Genesis extends GenesisMoney {
  chainId: string;
  validatorSet: ValidatorSet;
}
interface Predicate {
  receiptId: string;
  actor: string;
  operationType: string;
  outcome: string;
  code: string;
  object?: { kind: string; uid?: string };
  details?: { node?: string | null };
}

const BATCH = 100;
const ADMITTED = new Set(['Admitted', 'AlreadyAdmitted']);

class Derived {
  readonly receipts = new Set<string>();
  readonly admitted = new Set<string>();
  /** uid → nodes that were decided. */
  readonly placed = new Map<string, Set<string>>();

  take({ receiptId, operationType, object, details, outcome, code }: Predicate): void {
    this.receipts.add(receiptId);
    if (object?.uid === undefined) return;
    if (operationType === 'admission.verdict' && outcome === 'allowed' && ADMITTED.has(code)) this.admitted.add(object.uid);
    if (operationType === 'placement.request' && outcome === 'applied' && details?.node) {
      const nodes = this.placed.get(object.uid) ?? new Set();
      this.placed.set(object.uid, nodes.add(details.node));
    }
  }
}

interface Followed {
  hashes: string[];
  certificates: Certificate[];
  regions: RequiredRegions;
}

/** Throws with the height and the rule that does not hold. */
function follow(chain: StoredChain, { chainId, validatorSet }: Genesis, derived: Derived): Followed {
  const set = sha256(canonical(validatorSet)).toString('hex');
  const log = new GrowingTree();
  const once = new OneReceiptEach();
  const regions = new RequiredRegions();
  const hashes = [blockHash(chain.genesisHeader)];
  const certificates: Certificate[] = [];
  const must = (height: number, rule: string, holds: boolean) => {
    if (!holds) throw new Error(`height ${height}: ${rule}`);
  };
  for (let height = 1; height <= chain.top; height++) {
    const { header, certificate, transactions, statements }: StoredBlock = chain.block(height);
    const hash = blockHash(header);
    must(height, 'chain id and height are its own', header.chainId === chainId && header.height === height && certificate.height === height);
    must(height, 'follows the block before', header.previousHash === hashes.at(-1));
    must(height, 'the certificate names it', certificate.blockHash === hash);
    must(height, 'is signed by the genesis set', header.validatorsHash === set && header.nextValidatorsHash === set);
    must(height, 'its transactions are those of the header', Buffer.from(treeRoot(transactions.map(leaf))).toString('hex') === header.transactionsRoot);
    for (const statement of statements) log.add(leaf(statement));
    must(height, 'its receipts lead to the log root', log.size === header.logSize && log.root() === header.logRoot);
    const receipts = statements.map((statement) => (JSON.parse(statement) as { predicate: Predicate }).predicate);
    for (const receipt of receipts) derived.take(receipt);
    once.take(height, transactions, receipts);
    regions.take(height, transactions, receipts);
    hashes.push(hash);
    certificates.push(certificate);
  }
  return { hashes, certificates, regions };
}

/** Of one validator's votes: those that say two things of one type in one height and round. */
export function contradictions(votes: readonly Vote[]): string[] {
  const said = new Map<string, string>();
  const found: string[] = [];
  for (const vote of votes) {
    const key = `${vote.type} at ${vote.height}/${vote.round}`;
    const what = vote.type === 'roundChange' ? `${vote.preparedRound}/${vote.preparedDigest}` : `${vote.digest}`;
    if ((said.get(key) ?? what) !== what) found.push(key);
    said.set(key, what);
  }
  return found;
}

/** Where every validator has its data and none runs. */
export async function check(homes: readonly string[], genesis: Genesis, claims: Claims): Promise<Checked> {
  const findings: Finding[] = [];
  const attempt = (what: string, act: () => string) => {
    try {
      findings.push({ what, holds: true, detail: act() });
    } catch (error) {
      findings.push({ what, holds: false, detail: (error as Error).message });
    }
  };
  const derived = new Derived();
  const chains: Followed[] = [];
  const stateRoots = homes.map((): string | null => null);
  for (const [index, home] of homes.entries()) {
    const stored = openChain(home);
    attempt(`validator ${index}: every block follows, its transactions and receipts lead to its roots, and each transaction has exactly one receipt`, () => {
      chains.push(follow(stored, genesis, derived));
      return `${stored.top} blocks, ${stored.block(stored.top).header.logSize} receipts`;
    });
    let certified: ReturnType<typeof stored.state> | undefined;
    attempt(`validator ${index}: its state leads to the root of its last header`, () => {
      const records = stored.state();
      const root = stateRoot(records);
      const { header } = stored.block(stored.top);
      if (root !== header.stateRoot) throw new Error(`height ${stored.top}: ${records.length} records lead to ${root}, the header says ${header.stateRoot}`);
      stateRoots[index] = root;
      certified = records;
      return `${records.length} records, ${root}`;
    });
    // Sums of a state that nobody certified say nothing.
    if (certified !== undefined) attempt(`validator ${index}: the money in that state is the genesis' less what was burned`, () => conserved(genesis, certified!));
    await stored.close();
  }
  const heights = Math.max(0, ...chains.map(({ hashes }) => hashes.length - 1));
  attempt('one block at each height, whoever is asked', () => {
    for (let height = 0; height <= heights; height++) {
      const different = new Set(chains.flatMap(({ hashes }) => hashes[height] ?? []));
      if (different.size !== 1) throw new Error(`height ${height} has ${different.size} blocks`);
    }
    return `${heights} heights, ${chains.length} validators`;
  });
  attempt('every certificate is a quorum\'s signature (@noble/curves)', () => {
    const all = chains.flatMap(({ certificates }) => certificates).toSorted((a, b) => a.height - b.height);
    const distinct = [...new Map(all.map((one) => [canonical(one), one])).values()];
    for (let from = 0; from < distinct.length; from += BATCH) verifyAll(genesis.chainId, genesis.validatorSet, distinct.slice(from, from + BATCH));
    return `${distinct.length} certificates that differ`;
  });
  attempt('no verdict or placement lets data out of the regions that a policy demands', () => {
    const { contradictions: found = [], judged } = chains.find(({ hashes }) => hashes.length - 1 === heights)?.regions ?? {};
    if (found.length > 0) throw new Error(found.slice(0, 3).join('; '));
    return `${judged?.verdicts ?? 0} verdicts and ${judged?.placements ?? 0} placements of such data`;
  });
  attempt('no vote contradicts another of its validator', () => {
    const logs = homes.map((home) => votesOf(home));
    const found = logs.flatMap((votes, index) => contradictions(votes).map((one) => `validator ${index}: ${one}`));
    if (found.length > 0) throw new Error(found.slice(0, 3).join('; '));
    return `${logs.reduce((sum, votes) => sum + votes.length, 0)} votes`;
  });
  const lost = [
    ...claims.transactions.filter((id) => !derived.receipts.has(id)).map((id) => `receipt ${id}`),
    ...claims.admitted.filter(({ uid }) => !derived.admitted.has(uid)).map(({ name }) => `verdict of pod ${name}`),
  ];
  const promised = `${claims.transactions.length} receipts and ${claims.admitted.length} pods' verdicts acknowledged`;
  findings.push({ what: 'nothing acknowledged is lost', holds: lost.length === 0, detail: lost.length === 0 ? promised : `${promised}; lost: ${lost.slice(0, 5).join(', ')}` });
  const uncertified = claims.bound.filter(({ uid, node }) => !derived.placed.get(uid)?.has(node));
  const detail = uncertified.length === 0 ? `${claims.bound.length} pods bound` : uncertified.slice(0, 5).map(({ name, node }) => `${name} on ${node}`).join(', ');
  findings.push({ what: 'no pod is bound without a certified placement', holds: uncertified.length === 0, detail });
  return { findings, lost: lost.length, heights, stateRoots };
}
