import type { Plain } from '@milena/cluster-protocol';
import type { BatchChecksum, ReadChecksumsResponse } from '@milena/proto/broker/replica_checksums';
import { named } from '../health/finding';

/** The offsets [from, upTo) of one segment in which a replica is corrupt or differs from other replicas. */
export interface ReplicaProblem {
  readonly kind: 'corrupt' | 'diverged';
  readonly brokerId: number;
  readonly segmentBaseOffset: number;
  readonly from: number;
  readonly upTo: number;
  readonly reason: string;
}

/** What one replica has at a base offset. */
interface Copy {
  readonly brokerId: number;
  readonly part: Plain<ReadChecksumsResponse>;
  readonly batch: Plain<BatchChecksum> | undefined;
}

/**
 * Compares the batches that start in [from, upTo), given one part of each replica by broker id. A replica takes part at
 * an offset only if its part covers the offset and is not corrupt there. Returns one problem per batch and replica
 * outside the majority, in offset order.
 */
export function compareReplicas(
  parts: ReadonlyMap<number, Plain<ReadChecksumsResponse>>,
  { from, upTo }: { readonly from: number; readonly upTo: number },
): readonly ReplicaProblem[] {
  const replicas = [...parts]
    .sort(([left], [right]) => left - right)
    .map(([brokerId, part]) => {
      const inRange = part.batches.filter(({ baseOffset }) => baseOffset >= from && baseOffset < upTo);
      return { brokerId, part, batches: new Map(inRange.map((batch) => [batch.baseOffset, batch])) };
    });
  // A new replica may have copied a compacted log, so the gaps of all replicas are legitimate if one is compacted.
  const isCompacted = replicas.some(({ part }) => part.compacted);
  const offsets = [...new Set(replicas.flatMap(({ batches }) => [...batches.keys()]))];
  return offsets
    .sort((left, right) => left - right)
    .flatMap((at) => {
      const contains = (range: { startOffset: number; endOffset: number }): boolean =>
        range.startOffset <= at && at < range.endOffset;
      const copies = replicas
        .filter(({ part }) => contains(part) && !part.corruptRanges.some(contains))
        .map(({ brokerId, part, batches }) => ({ brokerId, part, batch: batches.get(at) }));
      return outsideMajority(isCompacted ? copies.filter(({ batch }) => batch !== undefined) : copies, at);
    });
}

function outsideMajority(copies: readonly Copy[], at: number): readonly ReplicaProblem[] {
  // A replica that lacks a batch has no vote: an operator who replaces the outvoted replica would lose the last copy.
  const holders = copies.filter(({ batch }) => batch !== undefined);
  if (holders.length === 0) return [];
  return copies.flatMap(({ brokerId, part, batch }) => {
    const others = holders.filter((other) => !agree(batch, other.batch));
    if (others.length * 2 < holders.length) return [];
    const brokers = others.map((other) => other.brokerId);
    const reason = `${batch === undefined ? 'lacks batches of' : 'differs from'} ${named('broker', brokers)}`;
    const upTo = Math.max(...copies.map((each) => each.batch?.nextOffset ?? at));
    return [{ kind: 'diverged', brokerId, segmentBaseOffset: part.segmentBaseOffset, from: at, upTo, reason }];
  });
}

/** Compaction changes the CRC of a batch, but neither its offsets nor its leader epoch. */
function agree(left: Plain<BatchChecksum> | undefined, right: Plain<BatchChecksum> | undefined): boolean {
  if (left === undefined || right === undefined) return left === right;
  const isSameContent = left.crc === undefined || right.crc === undefined || left.crc === right.crc;
  return isSameContent && left.nextOffset === right.nextOffset && left.leaderEpoch === right.leaderEpoch;
}
