import type { NameSelector } from '@milena/metadata';
import { compilePattern, patternProblem } from '@milena/patterns';

/** The total program size of a selector. A link coordinator compiles it in every round, and matches every name with it. */
const COST_MAX = 10_000;

/** Returns why a link cannot have a selector, to follow the name of the field; undefined if it can. */
export function selectorProblem({ include, exclude }: NameSelector): string | undefined {
  let cost = 0;
  for (const entry of [...include, ...exclude]) {
    const problem = patternProblem(entry) ?? patternProblem(`(?s)${entry}`);
    if (problem !== undefined) return entry.startsWith('*') ? `${problem}; to match any text, write '.*'` : problem;
    cost += compilePattern(entry).cost;
    if (cost > COST_MAX) return 'the names and patterns are too large together; replace names with a common pattern';
  }
  return undefined;
}
