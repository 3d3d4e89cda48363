import { List, OrderedMap } from 'immutable';
import type { ProducerId } from '@milena/model';
import type { CommittedOffset } from '../records/coordinator-record';

/** A transactional offset commit that takes effect when the producer's transaction commits. */
export interface PendingOffset {
  readonly producerId: ProducerId;
  readonly topic: string;
  readonly partition: number;
  readonly value: CommittedOffset;
}

/**
 * The pending transactional offsets of one group, indexed by partition so that a commit need not scan them. Each list
 * is in log order.
 */
export type PendingOffsets = OrderedMap<string, List<PendingOffset>>;

export const NOTHING_PENDING: PendingOffsets = OrderedMap();

/** Adds the newest offset of a partition. */
export function withPending(pending: PendingOffsets, offset: PendingOffset): PendingOffsets {
  const key = keyOf(offset.topic, offset.partition);
  return pending.set(key, (pending.get(key) ?? List<PendingOffset>()).push(offset));
}

export function hasPending(pending: PendingOffsets, topic: string, partition: number): boolean {
  return !pending.isEmpty() && pending.has(keyOf(topic, partition));
}

/**
 * Drops a partition's pending offsets when a non-transactional commit or tombstone follows them: the last offset in the
 * log wins, regardless of when transactions end.
 */
export function withoutOlder(pending: PendingOffsets, topic: string, partition: number): PendingOffsets {
  return pending.isEmpty() ? pending : pending.delete(keyOf(topic, partition));
}

/** Returns the pending offsets without those of the aborted producer. */
export function abortPending(pending: PendingOffsets, producerId: ProducerId): PendingOffsets {
  return pending
    .map((offsets) => offsets.filter((each) => each.producerId !== producerId))
    .filterNot((offsets) => offsets.isEmpty());
}

/** Commits a producer's transaction: returns the offsets that take effect and those that remain pending. */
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
