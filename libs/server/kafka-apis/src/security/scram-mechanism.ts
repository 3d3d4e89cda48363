import type { ScramMechanism } from '@milena/metadata';

/** SCRAM mechanisms by Kafka's id. Id 0 means unknown. */
const MECHANISMS: ReadonlyMap<number, ScramMechanism> = new Map([
  [1, 'SCRAM-SHA-256'],
  [2, 'SCRAM-SHA-512'],
]);

/** The SCRAM mechanism with the given Kafka id; undefined if there is none. */
export function scramMechanism(number: number): ScramMechanism | undefined {
  return MECHANISMS.get(number);
}

/** All SCRAM mechanisms with their Kafka ids, in id order. */
export const SCRAM_MECHANISMS: readonly (readonly [number, ScramMechanism])[] = [...MECHANISMS];
