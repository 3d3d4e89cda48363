// The only source of random choices in a conformance case. `npm run conformance -- --seed N` repeats them.
import { seededRandom } from './seeded-random.ts';

/** The seed that the runner passes to the case and its child processes, and prints when the case fails. */
export const caseSeed = Number(process.env.CONFORMANCE_SEED ?? 1);

export const random = seededRandom(caseSeed);
