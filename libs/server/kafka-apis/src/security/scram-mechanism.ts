import type { ScramMechanism } from '@milena/metadata';

/** Kafka's numbers of SCRAM mechanisms; 0 is one that the asker does not know. */
const MECHANISMS: ReadonlyMap<number, ScramMechanism> = new Map([
  [1, 'SCRAM-SHA-256'],
  [2, 'SCRAM-SHA-512'],
]);

/** The mechanism of a number; undefined when there is none. */
export function scramMechanism(number: number): ScramMechanism | undefined {
  return MECHANISMS.get(number);
}

/** All mechanisms with their numbers, in Kafka's order. */
export const SCRAM_MECHANISMS: readonly (readonly [number, ScramMechanism])[] = [...MECHANISMS];
