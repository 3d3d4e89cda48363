import { MalformedInput } from '@milena/bytes';
import type { OffsetAndEpoch } from '@milena/model';
import type { SnapshotId } from '@milena/proto/raft/raft';
import { naturalFromWire, offsetFromWire } from '../wire-values';

/** Converts a snapshot id to message fields. */
export function snapshotIdToWire(id: OffsetAndEpoch): { endOffset: bigint; epoch: number } {
  return { endOffset: BigInt(id.offset), epoch: id.epoch };
}

/** Reads a required snapshot id. Throws MalformedInput if it is missing or invalid. */
export function snapshotIdFromWire(message: SnapshotId | undefined): OffsetAndEpoch {
  if (message === undefined) throw new MalformedInput('a snapshot id is missing');
  return { offset: offsetFromWire(message.endOffset), epoch: naturalFromWire(message.epoch, 'epoch') };
}
