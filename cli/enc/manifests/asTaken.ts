// Which changes of a policy set in force the validators would not take. Pure.
import { verifyAgreementSignatures } from '../../../chain/client/agreementSignatures.js';
import { hashOfJson } from '../../../chain/client/hashOfJson.js';
import { requiredBy } from '../../../policy/court/checkAgreements.js';
import { leftWithout } from '../../../policy/exceptions.js';
import { missingApprovals, whyNotTaken } from '../../../policy/missingApprovals.js';
import type { PolicySet } from '../../../policy/types.js';
import { oneLine } from '../../../api/oneLine.js';

type Exception = NonNullable<PolicySet['exceptions']>[number];

const namesake = <T extends { name: string }>(list: readonly T[] | undefined, name: string) => list?.find((one) => one.name === name);

/** Policies in force that would be changed or removed though an agreement requires them unchanged (ADR 3). */
function pinned(before: PolicySet, wanted: PolicySet) {
  return before.policies.flatMap((policy) => {
    const [agreement] = requiredBy(before, policy.name);
    const then = namesake(wanted.policies, policy.name);
    return !agreement || (then && hashOfJson(then.spec) === hashOfJson(policy.spec)) ? [] : [{ policy, agreement, change: then ? 'change' : 'remove' }];
  });
}

const newAgreements = (before: PolicySet, wanted: PolicySet) => wanted.agreements.filter((one) => !before.agreements.includes(one));

/** Agreements whose name or version is that of one which is deployed, be it in force or ended. */
function clashing(before: PolicySet, wanted: PolicySet) {
  return newAgreements(before, wanted).flatMap(({ name, spec: { agreementId, version } }) => {
    const deployed = namesake(before.agreements, name) ?? before.agreements.find(({ spec }) => spec.agreementId === agreementId && spec.version === version);
    return deployed ? [{ name, deployed }] : [];
  });
}

/** One sentence for each change that is refused. */
export const refusedChanges = (before: PolicySet, wanted: PolicySet): string[] => [
  ...pinned(before, wanted).map(({ policy, agreement, change }) => `the cluster would refuse to ${change} BisoPolicy ${policy.name} (RequiredByAgreement): Agreement ${agreement} in force requires it unchanged, so have the parties agree on a successor first`),
  ...clashing(before, wanted).map(({ name, deployed }) =>
    name === deployed.name
      ? `the cluster would refuse to change Agreement ${name}, which is ${deployed.state}: deploy its successor under another name, with a higher spec.version`
      : `the validators would refuse Agreement ${name}: its version was deployed as Agreement ${deployed.name}, so use a higher spec.version`),
];

/** Policies that an agreement requires stay as they are, and so do agreements that are deployed. */
export function withPinned(before: PolicySet, wanted: PolicySet): PolicySet {
  const kept = pinned(before, wanted).map(({ policy }) => policy);
  const refused = clashing(before, wanted);
  return {
    ...wanted,
    policies: [...wanted.policies.filter(({ name }) => !namesake(kept, name)), ...kept],
    agreements: wanted.agreements.flatMap((one) => (namesake(refused, one.name) ? (namesake(before.agreements, one.name) ?? []) : one)),
  };
}

/** New agreements count before they are signed, so that they can be tried. */
export const unsigned = (before: PolicySet, wanted: PolicySet): string[] =>
  newAgreements(before, wanted).flatMap(({ name, spec }) => {
    const { errors, missing } = verifyAgreementSignatures(spec);
    const faults = [...errors.map(({ path, message }) => `${path} ${message}`), ...missing.map((party) => `${party} has not signed`)];
    return faults.length === 0 ? [] : oneLine(`Agreement ${name} counts as in force here, but the validators would not take it: ${faults.join('; ')}`);
  });

/** The end of one that is in force was judged when it was taken. */
const faultsOf = (one: Exception, before: PolicySet | undefined, wanted: PolicySet, time: number) =>
  before?.exceptions?.includes(one) ? missingApprovals(wanted, one.spec) : whyNotTaken(wanted, one, time);

/** The version in force that an edit leaves which is not taken: its withdrawals count all the same. */
function leftBy({ name, spec: { withdrawals } }: Exception, before: PolicySet | undefined): Exception | undefined {
  const held = namesake(before?.exceptions, name);
  if (!before || !held || !withdrawals?.length) return held;
  const spec = leftWithout(before, held.spec, withdrawals);
  return spec && { ...held, spec };
}

/** An exception that lacks approvals, or does not end in time if it is applied at `time`, is not taken. */
export const withApproved = (before: PolicySet | undefined, wanted: PolicySet, time: number): PolicySet => ({
  ...wanted,
  exceptions: (wanted.exceptions ?? []).flatMap((one) => (faultsOf(one, before, wanted, time).length === 0 ? one : (leftBy(one, before) ?? []))),
});

/** Exceptions that change nothing, for whoever wonders why. */
export const unapproved = (before: PolicySet | undefined, wanted: PolicySet, time: number): string[] =>
  (wanted.exceptions ?? []).flatMap((one) => {
    const isEdit = (leftBy(one, before) ?? one) !== one;
    return faultsOf(one, before, wanted, time).map((why) => oneLine(`PolicyException ${one.name} does not count: ${why}${isEdit ? '; the version in force stays' : ''}`));
  });
