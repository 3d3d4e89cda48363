import { replaceFile } from '@milena/log-store';
import type { MetadataRecord } from '@milena/metadata';
import {
  addOffset,
  compareLogEnds,
  failure,
  success,
  timestampMs,
  type OffsetAndEpoch,
  type Result,
  type Uuid,
} from '@milena/model';
import type { Disk } from '@milena/platform';
import { encodeBatch } from '@milena/record-batch';
import { handoverRecords } from './handover-records';
import { KafkaImage } from './kafka-image';
import { mostComplete, openKafkaLog, readBatches, type KafkaLog } from './kafka-log';
import { logFailure } from './log-failure';

/** Keeps a batch far below Kafka's limit of 8 MiB. */
const BATCH_RECORDS_MAX = 1_000;
/** A controller that lacks more than this fetches it from the leader instead. */
const MISSING_BYTES_MAX = 256 * 1024 * 1024;

/**
 * Appends records (see `handoverRecords`) to the metadata log of a stopped Kafka cluster. `directories` are the `__cluster_metadata-0`
 * directories of all controllers and of no other node. Each log that is a prefix of the most complete one gets one new
 * segment. Fails before the first write unless those are a majority, because a controller without the records could
 * otherwise be elected. After an interruption, the same call completes the work.
 */
export async function appendKafkaMetadata(
  disk: Disk,
  directories: readonly string[],
  changes: { readonly records: readonly MetadataRecord[]; readonly nowMs: number; readonly newId: () => Uuid },
): Promise<Result<void>> {
  try {
    const logs = directories.map((directory) => openKafkaLog(disk, directory));
    const best = mostComplete(logs);
    const values = handoverRecords(new KafkaImage(disk, best), changes.records, changes.newId);
    const appended = batches(values, best.end, changes.nowMs);
    const plans = logs.map((log) => ({ log, missing: missingBatches(disk, best, log.end) }));
    const apart = plans.filter(({ missing }) => missing === undefined).map(({ log }) => log.directory);
    if (apart.length * 2 >= logs.length) {
      const problem = `the metadata logs in ${apart.join(', ')} diverge from ${best.directory} or are too far behind it`;
      return failure(
        'INVALID_REQUEST',
        `${problem}; replace their segments and snapshots with copies from that directory`,
      );
    }
    for (const { log, missing } of plans) {
      if (missing === undefined || missing.length + appended.length === 0) continue;
      // A segment with this name is empty if it exists, because the log ends at its base offset.
      const name = `${String(log.end.offset).padStart(20, '0')}.log`;
      await replaceFile(disk, `${log.directory}/${name}`, Buffer.concat([...missing, ...appended]));
    }
    return success(undefined);
  } catch (error) {
    return logFailure('append to', error);
  }
}

/** The batches continue the last epoch. No log has a later one, so none has other records at these offsets and epoch. */
function batches(values: readonly Buffer[], end: OffsetAndEpoch, nowMs: number): Buffer[] {
  return Array.from({ length: Math.ceil(values.length / BATCH_RECORDS_MAX) }, (_, index) => {
    const first = index * BATCH_RECORDS_MAX;
    return encodeBatch({
      baseOffset: addOffset(end.offset, first),
      partitionLeaderEpoch: end.epoch,
      timestamp: timestampMs(nowMs),
      records: values.slice(first, first + BATCH_RECORDS_MAX).map((value) => ({ value })),
    });
  });
}

/** The batches of `best` after `end`; undefined unless a log that ends there is known to be a prefix of `best`. */
function missingBatches(disk: Disk, best: KafkaLog, end: OffsetAndEpoch): Buffer[] | undefined {
  if (compareLogEnds(best.end, end) === 0) return [];
  const missing: Buffer[] = [];
  let missingBytes = 0;
  let isPrefix = false;
  for (const { header, bytes } of readBatches(disk, best.segments)) {
    if (isPrefix) {
      missingBytes += bytes.length;
      if (missingBytes > MISSING_BYTES_MAX) return undefined;
      missing.push(bytes);
    } else isPrefix = header.nextOffset === end.offset && header.partitionLeaderEpoch === end.epoch;
  }
  return isPrefix ? missing : undefined;
}
