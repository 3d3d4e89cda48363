import { List, OrderedMap } from 'immutable';
import type { ProducerId } from '@milena/model';
import type { CommittedOffset } from '../records/coordinator-record';

/** An offset that counts once its producer's transaction is committed. */
export interface PendingOffset {
  readonly producerId: ProducerId;
  readonly topic: string;
  readonly partition: number;
  readonly value: CommittedOffset;
}

/** The pending offsets of one group by partition, so that a commit need not search them; each list in the order of the log. */
export type PendingOffsets = OrderedMap<string, List<PendingOffset>>;

/** No pending offsets. */
export const NOTHING_PENDING: PendingOffsets = OrderedMap();

/** Adds the newest offset of a partition. */
export function withPending(pending: PendingOffsets, offset: PendingOffset): PendingOffsets {
  const key = keyOf(offset.topic, offset.partition);
  return pending.set(key, (pending.get(key) ?? List<PendingOffset>()).push(offset));
}

/** Whether a partition has a pending offset. */
export function hasPending(pending: PendingOffsets, topic: string, partition: number): boolean {
  return !pending.isEmpty() && pending.has(keyOf(topic, partition));
}

/** Of several offsets for one partition the last one in the log counts, whenever transactions end: those before a certain one go. */
export function withoutOlder(pending: PendingOffsets, topic: string, partition: number): PendingOffsets {
  return pending.isEmpty() ? pending : pending.delete(keyOf(topic, partition));
}

/** What is still pending after a transaction was aborted. */
export function abortPending(pending: PendingOffsets, producerId: ProducerId): PendingOffsets {
  return pending
    .map((offsets) => offsets.filter((each) => each.producerId !== producerId))
    .filterNot((offsets) => offsets.isEmpty());
}

/** What a committed transaction brings, and what is still pending afterwards. */
export function commitPending(
  pending: PendingOffsets,
  producerId: ProducerId,
): { readonly committed: readonly PendingOffset[]; readonly pending: PendingOffsets } {
  const isOwn = (each: PendingOffset): boolean => each.producerId === producerId;
  return {
    committed: [...pending.values()].flatMap((offsets) => offsets.findLast(isOwn) ?? []),
    pending: pending
      .map((offsets) => offsets.slice(offsets.findLastIndex(isOwn) + 1))
      .filterNot((offsets) => offsets.isEmpty()),
  };
}

function keyOf(topic: string, partition: number): string {
  return `${topic}-${partition}`;
}
