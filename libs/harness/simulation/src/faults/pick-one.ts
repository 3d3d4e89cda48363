import type { SeededRandom } from '@milena/platform/testing';

/** Returns a random element of `items`, which must not be empty. */
export function pickOne<T>(random: SeededRandom, items: readonly T[]): T {
  return items[random.below(items.length)] as T;
}
