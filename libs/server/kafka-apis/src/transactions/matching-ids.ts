import { failure, success, type Result } from '@milena/model';
import { compilePattern } from '@milena/patterns';
import { sleep, type Timers } from '@milena/platform';

/** Work between two yields to the event loop, measured as id length times pattern cost. */
const STEP_WORK = 200_000;

/**
 * The transactions whose id matches a pattern. Yields to the event loop between steps. INVALID_REGULAR_EXPRESSION if the
 * pattern is too large for the length of an id.
 */
export async function matchingIds<T extends { readonly transactionalId: string }>(
  transactions: readonly T[],
  text: string,
  timers: Timers,
): Promise<Result<readonly T[]>> {
  const pattern = compilePattern(text);
  const found: T[] = [];
  let work = 0;
  for (const transaction of transactions) {
    const { length } = transaction.transactionalId;
    if (length > pattern.textLengthMax) {
      return failure('INVALID_REGULAR_EXPRESSION', `the pattern is too large for an id of ${length} characters`);
    }
    work += pattern.cost * length;
    if (work > STEP_WORK) {
      await sleep(timers, 0);
      work = 0;
    }
    if (pattern.matches(transaction.transactionalId)) found.push(transaction);
  }
  return success(found);
}
