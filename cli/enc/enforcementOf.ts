// What the operator did to a running pod, as a receipt tells it.
import type { ReceiptPredicate } from '../../receipts/types.js';

export interface Enforcement {
  action: string;
  /** KIND/NAME/RULE of what called for it, then the violation. */
  reason: string;
}

/** undefined: the receipt is of something else. */
export function enforcementOf({ operationType, object, outcome, reason, details }: ReceiptPredicate): Enforcement | undefined {
  if (operationType !== 'reconcile.report' || object?.kind !== 'Pod' || outcome !== 'applied') return undefined;
  const { actions = [] } = (details ?? {}) as { actions?: string[] };
  return actions.length === 0 ? undefined : { action: actions.join('; '), reason };
}
