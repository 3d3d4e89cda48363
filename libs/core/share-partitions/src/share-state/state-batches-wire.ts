import { MalformedInput } from '@milena/bytes';
import type { DeliveryState, StateBatch } from './share-state';

/** Kafka's numeric codes of the persisted delivery states. Acquired records are persisted as available. */
const NUMBERS: Readonly<Record<DeliveryState, number>> = { available: 0, acknowledged: 2, archived: 4 };
/** Kafka's ARCHIVING (3) counts as available, because the record may not be in the dead-letter topic yet (KIP-1191). */
const STATES: readonly (DeliveryState | undefined)[] = [
  'available',
  undefined,
  'acknowledged',
  'available',
  'archived',
];

/** A state batch as it appears in Kafka's requests and records. */
export interface WireStateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** Converts state batches to the wire format. */
export function stateBatchesToWire(batches: readonly StateBatch[]): readonly WireStateBatch[] {
  return batches.map(({ state, ...batch }) => ({ ...batch, deliveryState: NUMBERS[state] }));
}

/**
 * Converts state batches from the wire format. Throws MalformedInput for an unknown state or an invalid offset range.
 */
export function stateBatchesFromWire(batches: readonly WireStateBatch[]): readonly StateBatch[] {
  return batches.map(({ deliveryState, ...batch }) => {
    const state = STATES[deliveryState];
    if (state === undefined) throw new MalformedInput(`unknown delivery state ${deliveryState}`);
    if (batch.firstOffset < 0 || batch.lastOffset < batch.firstOffset) {
      throw new MalformedInput(`invalid state batch offsets ${batch.firstOffset} to ${batch.lastOffset}`);
    }
    return { ...batch, state };
  });
}
