import { responseResult } from '@milena/kafka-client';
import { committedPrefix, lacksOffsets, mayHaveExpired, positionBeforeDivergence } from '@milena/mirror';
import { errorCode, failure, OFFSET_MAX, success, unreachable, type Result } from '@milena/model';
import type { EpochEnd } from '@milena/replication';
import type { LinkContext } from './link-context';
import type { DeleteRetentionOf } from './read-delete-retention';
import { reportExpiredTombstones, reportStop, reportToController, reportTruncation } from './report-to-controller';
import type { FetchedPart, SessionEntry } from './source-fetch-session';

const OFFSET_OUT_OF_RANGE = errorCode('OFFSET_OUT_OF_RANGE');
const DONE = success(undefined);

/**
 * Applies one partition of a Fetch response to its mirror. After a failure the caller must retry the partition.
 * `retentionOf` is required if the records lack offsets.
 */
export function applyFetched(
  link: LinkContext,
  entry: SessionEntry,
  part: FetchedPart,
  retentionOf: DeleteRetentionOf | undefined,
): Result<unknown> {
  const { mirrored, position } = entry;
  const { errorCode: code, divergingEpoch, highWatermark, logStartOffset, records } = part;
  mirrored.isConfirmed = false;
  if (code !== 0 && code !== OFFSET_OUT_OF_RANGE) return responseResult(part);
  if (code === 0 && divergingEpoch !== null && divergingEpoch.endOffset >= 0) return probe(entry, divergingEpoch);
  // Such a response has not compared the logs, and a follower cannot be used, because it may lag behind the mirror.
  if (code === 0 && part.preferredReadReplica >= 0) {
    const message = `the source redirects the fetch to its broker ${part.preferredReadReplica}, but a mirror fetches only from leaders; check the source's replica.selector.class`;
    return failure('UNKNOWN_SERVER_ERROR', message);
  }
  if (position.offset < mirrored.leader.logEndOffset) {
    reportTruncation(link, mirrored, position.offset, logStartOffset);
    return DONE;
  }
  if (code === OFFSET_OUT_OF_RANGE) {
    mirrored.lookup = 'out-of-range';
    return DONE;
  }
  // The log start offset makes the mirror delete records, so an impossible one must have no effect.
  if (highWatermark < 0 || highWatermark > OFFSET_MAX || logStartOffset < -1 || logStartOffset > position.offset) {
    const range = `log start offset ${logStartOffset} and high watermark ${highWatermark}`;
    return failure('UNKNOWN_SERVER_ERROR', `the source reported ${range} for a fetch from offset ${position.offset}`);
  }
  mirrored.sourceStartOffset = logStartOffset;
  mirrored.sourceEndOffset = highWatermark;
  mirrored.isConfirmed = true;
  return records === null || records.length === 0 ? DONE : appendFetched(link, entry, records, retentionOf);
}

function probe({ mirrored, position }: SessionEntry, diverging: EpochEnd): Result<void> {
  mirrored.probe = positionBeforeDivergence(mirrored.leader.partition.log, position, diverging);
  if (mirrored.probe !== undefined) return DONE;
  const message = `the source reported that epoch ${diverging.epoch} ends at offset ${diverging.endOffset}, which is no divergence from epoch ${position.epoch} at offset ${position.offset}`;
  return failure('UNKNOWN_SERVER_ERROR', message);
}

/** Appends the batches that follow `position` at the source, or reports why the mirror cannot. */
export function appendFetched(
  link: LinkContext,
  { mirrored, source, position }: Omit<SessionEntry, 'round'>,
  records: Buffer,
  retentionOf: DeleteRetentionOf | undefined,
): Result<void> {
  const limits = { highWatermark: mirrored.sourceEndOffset, leaderEpoch: source.epoch };
  const committed = committedPrefix(records, limits);
  // Kafka reads the high watermark before the records, so they may have been committed since.
  if (committed.length === 0) {
    const message = `the source's batch at offset ${position.offset} is beyond its high watermark ${limits.highWatermark} or its leader epoch ${limits.leaderEpoch}`;
    return failure('CORRUPT_MESSAGE', message);
  }
  // The topic's cleanup.policy does not matter: the source's may have changed during a pause.
  const nowMs = link.context.platform.clock.wallMs();
  const known = mirrored.tombstoneKnowledge();
  if (retentionOf !== undefined && lacksOffsets(committed, position.offset)) {
    const current = retentionOf(mirrored);
    if (!current.ok) return current;
    const deleteRetentionMs = Math.min(known.deleteRetentionMs, current.value);
    if (mayHaveExpired({ ...known, deleteRetentionMs }, nowMs)) {
      reportExpiredTombstones(link, mirrored);
      return DONE;
    }
  }
  const appended = mirrored.leader.append(committed);
  if (!appended.ok) return appended;
  const { bytes, obstacle } = appended.value;
  if (bytes > 0) mirrored.probe = undefined;
  if (obstacle === undefined) return DONE;
  switch (obstacle.kind) {
    case 'higher-epoch':
      // The source leader's epoch covers all its batches, so one change suffices however many epochs the log has.
      void reportToController(link, mirrored, { kind: 'raise-epoch', epoch: source.epoch });
      return DONE;
    case 'diverging':
      reportTruncation(link, mirrored, obstacle.offset, mirrored.sourceStartOffset);
      return DONE;
    case 'invalid':
      reportStop(link, mirrored, { reason: 'invalid-batch', offset: obstacle.offset, message: obstacle.message });
      return DONE;
    case 'corrupt':
      return failure('CORRUPT_MESSAGE', obstacle.message);
    default:
      return unreachable(obstacle);
  }
}
