import { MalformedInput } from '@milena/bytes';
import type { DeliveryState, StateBatch } from './share-state';

/** Kafka's numbers of what is kept of records; those that somebody has are kept as available. */
const NUMBERS: Readonly<Record<DeliveryState, number>> = { available: 0, acknowledged: 2, archived: 4 };
const STATES: readonly (DeliveryState | undefined)[] = ['available', undefined, 'acknowledged', undefined, 'archived'];

/** A state batch as Kafka's messages and records have it. */
export interface WireStateBatch {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** State batches as Kafka writes them. */
export function stateBatchesToWire(batches: readonly StateBatch[]): readonly WireStateBatch[] {
  return batches.map(({ state, ...batch }) => ({ ...batch, deliveryState: NUMBERS[state] }));
}

/** Reads them; MalformedInput for a state that is none, and for offsets that run backwards. */
export function stateBatchesFromWire(batches: readonly WireStateBatch[]): readonly StateBatch[] {
  return batches.map(({ deliveryState, ...batch }) => {
    const state = STATES[deliveryState];
    if (state === undefined) throw new MalformedInput(`records in state ${deliveryState}`);
    if (batch.firstOffset < 0 || batch.lastOffset < batch.firstOffset) {
      throw new MalformedInput(`records from ${batch.firstOffset} to ${batch.lastOffset}`);
    }
    return { ...batch, state };
  });
}
