// Which rules of a BisoPolicy wait for a node although they select none in particular, for whoever applies it.
import type { BisoPolicySpec } from '../api/index.js';
import { selectsAll } from './overlaps.js';

/** One sentence for each. */
export const emptyNodeSelectors = ({ rules }: BisoPolicySpec): string[] =>
  rules.flatMap(({ name, match }, index) =>
    match?.nodeSelector && selectsAll(match.nodeSelector)
      ? [`spec.rules[${index}].match.nodeSelector is empty, and still has rule ${name} asked only where there is a node: not at admission, nor by the traffic light service; leave it out`]
      : [],
  );
