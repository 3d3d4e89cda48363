import { failure, success, type Offset, type OffsetAndEpoch, type Result } from '@milena/model';
import { continuesSnapshot } from '../replication/epoch-ends';
import type { RaftLog } from '../raft-log';

/**
 * Validates the id of a snapshot that the replica wants to create. The end offset must be committed, in the log, on a
 * batch boundary (or the log could not start there, KAFKA-14619), and after the latest snapshot. Fails with
 * INVALID_REQUEST.
 */
export function checkNewSnapshot(
  replica: { readonly log: RaftLog; readonly highWatermark: Offset | undefined },
  id: OffsetAndEpoch,
  endsWithBatch: boolean,
): Result<undefined> {
  const { log, highWatermark = 0 } = replica;
  if (id.offset > highWatermark) return reject(`ends above the high watermark ${highWatermark}`);
  if (id.offset < log.startOffset() || !continuesSnapshot(log, id)) return reject('id matches no record in the log');
  const latest = log.latestSnapshot();
  if (id.offset <= (latest?.offset ?? 0))
    return reject(`is not newer than the latest snapshot, which ends at offset ${latest?.offset ?? 0}`);
  return endsWithBatch ? success(undefined) : reject('ends inside a batch');
}

function reject(reason: string): Result<undefined> {
  return failure('INVALID_REQUEST', `the snapshot ${reason}`);
}
