// No decision contradicts the policies at its height, as far as these demand regions of all data of some classes and regions. Knows no exceptions and no votes on policies.

interface Scope {
  classifications?: string[];
  regions?: string[];
}
interface Policy extends Scope {
  violationAction?: string;
  rules: { name: string; match?: { classifications?: string[]; sourceRegions?: string[] }; requirement: { regions?: string[] } }[];
}
interface Data {
  classification: string;
  sourceRegion: string;
  destinationRegions: string[];
}
interface Payloads {
  'policy.put': { name: string; spec: Policy };
  'policy.remove': { name: string };
  'node.commit': { name: string; region: string };
  'admission.verdict': { facts: { cluster: string | null; object: { uid: string }; data: Data | null; pod: { pinnedRegions?: string[] | null } | null }; verdict: { policyHeight: number } };
  'placement.request': { podUid: string };
}
type Body = { [Type in keyof Payloads]: { type: Type; payload: Payloads[Type] } }[keyof Payloads];
interface Receipt {
  outcome: string;
  details?: { node?: string | null };
}

const has = (list: readonly string[] = [], value: string): boolean => list.length === 0 || list.includes('Global') || list.includes(value);
const concerns = ({ classifications, regions }: Scope, data: Data): boolean => has(classifications, data.classification) && has(regions, data.sourceRegion);

/** Of one validator's log, block after block. */
export class RequiredRegions {
  readonly #policies = new Map<string, { since: number; spec: Policy }>();
  readonly #nodes = new Map<string, string>();
  /** Of admitted pods, by uid. */
  readonly #data = new Map<string, Data>();
  /** How many decisions some such rule concerned. */
  readonly judged = { verdicts: 0, placements: 0 };
  readonly contradictions: string[] = [];

  /** `receipts` begin with those of the transactions, in their order. */
  take(height: number, transactions: readonly string[], receipts: readonly Receipt[]): void {
    for (const [at, raw] of transactions.entries()) {
      const { body } = JSON.parse(raw) as { body: Body };
      if (body.type === 'admission.verdict') this.#verdict(height, body.payload, receipts[at]!);
      else if (receipts[at]!.outcome === 'applied') this.#applied(height, body, receipts[at]!);
    }
  }

  #verdict(height: number, { facts, verdict }: Payloads['admission.verdict'], { outcome }: Receipt): void {
    if (!facts?.data || facts.cluster === null) return;
    const isAllowed = outcome === 'allowed';
    if (isAllowed) this.#data.set(facts.object.uid, facts.data);
    const goesTo = isAllowed ? [...facts.data.destinationRegions, ...(facts.pod?.pinnedRegions ?? [])] : [];
    if (this.#judge(`height ${height}: the verdict on ${facts.object.uid}`, verdict.policyHeight, facts.data, goesTo)) this.judged.verdicts++;
  }

  #applied(height: number, body: Body, { details }: Receipt): void {
    if (body.type === 'policy.put') this.#policies.set(body.payload.name, { since: height, spec: body.payload.spec });
    if (body.type === 'policy.remove') this.#policies.delete(body.payload.name);
    if (body.type === 'node.commit') this.#nodes.set(body.payload.name, body.payload.region);
    const data = body.type === 'placement.request' && this.#data.get(body.payload.podUid);
    if (!data || !details?.node) return;
    if (this.#judge(`height ${height}: the placement on ${details.node}`, height - 1, data, [this.#nodes.get(details.node) ?? 'no committed region'])) this.judged.placements++;
  }

  /** By the policies that were there at `policyHeight` and still are; whether any concerns the data. */
  #judge(what: string, policyHeight: number, data: Data, goesTo: readonly string[]): boolean {
    const policies = [...this.#policies].filter(([, { since, spec }]) => since <= policyHeight && spec.violationAction !== 'audit' && concerns(spec, data));
    const rules = policies.flatMap(([policy, { spec }]) =>
      spec.rules.flatMap(({ name, match: { classifications = [], sourceRegions = [], ...narrower } = {}, requirement: { regions } }) =>
        regions && Object.keys(narrower).length === 0 && concerns({ classifications, regions: sourceRegions }, data) ? [{ name: `${policy}/${name}`, regions }] : []));
    for (const { name, regions } of rules)
      for (const region of goesTo.filter((one) => !has(regions, one))) this.contradictions.push(`${what} lets ${data.classification} data go to ${region}, against ${name}`);
    return rules.length > 0;
  }
}
