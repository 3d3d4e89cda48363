import {
  offset,
  producerId,
  timestampMs,
  ZERO_OFFSET,
  type Offset,
  type Result,
  type TimestampMs,
  type Uuid,
} from '@milena/model';
import {
  noMeter,
  sameThreadWriter,
  silentLogger,
  type Clock,
  type Disk,
  type DiskFile,
  type FilePool,
} from '@milena/platform';
import {
  createMemoryDisk,
  createSeededRandom,
  createVirtualTime,
  type MemoryDisk,
  type VirtualTime,
} from '@milena/platform/testing';
import { decodeRecords, encodeBatch, batchesOf, type NewBatch } from '@milena/record-batch';
import type { LogDirectory, LogDirectoryOptions } from '../directory/log-directory';
import { openLogDirectory } from '../directory/open-log-directory';
import { DEFAULT_LOG_CONFIG, type LogConfig } from '../base/log-config';
import { openPartitionLog } from '../log/open-partition-log';
import type { FetchedRecords, LogRead } from '../state/partition-log-types';
import { segmentFileName } from '../base/segment-files';
import { fetchAsync } from '../reads/read-batches';
import { findByTimestamp, findMaxTimestamp } from '../reads/search-by-time';
import { findAborted } from '../reads/query-log';
import { readAtStartup } from '../base/read-steps';
import { fetchResult, fetchTail } from '../reads/fetch-records';
import type { PartitionLog } from '../log/partition-log';
import { openQueuedLog } from './index';
import type { PartitionLogOptions } from '../base/log-options';

/** Partition directory of the log under test. */
export const DIR = '/data/orders-0';
/** The fixed wall-clock time of the tests. */
export const NOW = timestampMs(1_767_225_600_000);
/** Topic id of the log under test. */
export const TOPIC_ID: Uuid = 'AAECAwQFBgcICQoLDA0ODw';

/** A log config so small that a few batches fill a segment and every batch gets an index entry. */
export const SMALL: LogConfig = {
  ...DEFAULT_LOG_CONFIG,
  segmentBytes: 1000,
  segmentIndexBytes: 240,
  indexIntervalBytes: 100,
  retentionMs: undefined,
};

/** A clock that never advances. */
const stillClock: Clock = { wallMs: () => NOW, monotonicMs: () => 0 };

/** Encodes a batch of one-byte records, with base offset 0 by default. */
export function batch(records: number, overrides: Partial<NewBatch> = {}): Buffer {
  return encodeBatch({
    baseOffset: ZERO_OFFSET,
    partitionLeaderEpoch: 0,
    records: Array.from({ length: records }, (_, index) => ({ value: Buffer.from([index]) })),
    timestamp: NOW,
    ...overrides,
  });
}

/** Encodes a batch from an idempotent producer. */
export function idempotent(records: number, sequence: number, epoch = 0, id = 1): Buffer {
  return batch(records, { producerId: producerId(id), producerEpoch: epoch, baseSequence: sequence });
}

/** Returns the value of a successful result, and throws on an error result. */
export function valueOf<T>(result: Result<T>): T {
  if (!result.ok) throw new Error(`${result.error.code}: ${result.error.message}`);
  return result.value;
}

/** Opens the log under test, behind a started queue unless `overrides` has one. The default is an unclean shutdown with recovery point 0. */
export function open(
  disk: MemoryDisk = createMemoryDisk({ clock: stillClock }),
  overrides: Partial<PartitionLogOptions> & { readonly pool?: FilePool } = {},
): PartitionLog {
  const { queue } = overrides;
  const options = {
    timers: undefined,
    recoveryRules: undefined,
    onRecoveryPointLowered() {},
    disk,
    clock: stillClock,
    logger: silentLogger,
    dir: DIR,
    topicPartition: { topic: 'orders', partition: 0 },
    config: SMALL,
    recoveryPoint: ZERO_OFFSET,
    cleanShutdown: false,
    ...overrides,
  };
  return queue === undefined ? openQueuedLog(options) : openPartitionLog({ ...options, queue });
}

/** Opens the log directory `/data`, which holds the log under test. */
export async function openDirectory(
  disk: MemoryDisk,
  { clock, timers }: VirtualTime = createVirtualTime(),
  overrides: Partial<LogDirectoryOptions> = {},
): Promise<LogDirectory> {
  const random = createSeededRandom(1);
  const base = { disk, clock, timers, random, logger: silentLogger, path: '/data', config: SMALL };
  return valueOf(
    await openLogDirectory({
      pageCache: undefined,
      ...base,
      diskWriter: sameThreadWriter,
      meter: noMeter,
      verify: undefined,
      ...overrides,
    }),
  );
}

/** Returns the disk through which a log sees its files. It does not see names that change on the disk behind it. */
export const diskOf = (log: PartitionLog): Disk => log['log'].options.disk;

/** Resolves to the code of the error with which the queue of a log has failed, once it has reported its changes. */
export async function queueFailureOf(log: PartitionLog): Promise<string | undefined> {
  const { queue } = log['log'];
  await queue.drained();
  return queue.failure?.code;
}

/** Appends `batches` batches of `records` records each in one epoch. */
export function fill(log: PartitionLog, batches: number, { records = 2, epoch = 0 } = {}): void {
  for (let index = 0; index < batches; index += 1) valueOf(log.appendAsLeader(batch(records), epoch));
}

/** `baseOffset..lastOffset@epoch` of every batch from `from` to the log end. */
export function contents(log: PartitionLog, from: Offset = log.logStartOffset): readonly string[] {
  const found: string[] = [];
  for (let next = from; next < log.logEndOffset;) {
    const read = valueOf(readNow(log, { from: next, upTo: log.logEndOffset, maxBytes: 1 << 20, minOneBatch: true }));
    for (const { header, bytes } of batchesOf(read.records)) {
      decodeRecords(bytes);
      found.push(`${header.baseOffset}..${header.lastOffset}@${header.partitionLeaderEpoch}`);
    }
    if (read.records.length === 0) break;
    next = read.nextOffset;
  }
  return found;
}

/** Reads an entire file in the partition directory under test. */
export function fileBytes(disk: MemoryDisk, name: string): Buffer {
  const file = disk.open(`${DIR}/${name}`, { readOnly: true });
  const bytes = Buffer.alloc(file.size());
  file.pread(bytes, 0);
  file.close();
  return bytes;
}

/** Corrupts a file in the partition directory under test by applying `change` to its bytes. */
export function corruptFile(disk: MemoryDisk, name: string, change: (bytes: Buffer) => Buffer): void {
  const bytes = change(fileBytes(disk, name));
  const file = disk.open(`${DIR}/${name}`);
  file.truncate(bytes.length);
  file.pwrite(bytes, 0);
  file.close();
}

/** Replaces methods of each file that `disk` opens from now on. */
export function withFiles(disk: MemoryDisk, replace: (file: DiskFile) => Partial<DiskFile>): MemoryDisk {
  const openFile = disk.open.bind(disk);
  disk.open = (path, options) => {
    const file = openFile(path, options);
    return { ...file, ...replace(file) };
  };
  return disk;
}

/** Shorthand for `offset(value)`. */
export const at = (value: number): Offset => offset(value);

/** Name of the log file of the segment with this base offset. */
export const logName = (base: number): string => segmentFileName(at(base), 'log');

/** Removes all but the first batch of a segment that `fill` wrote, as a power failure may. */
export function loseTail(disk: MemoryDisk, base: number): void {
  corruptFile(disk, logName(base), (bytes) => bytes.subarray(0, batch(2).length));
}

/** `PartitionLog.read`, at once. */
export function readNow(log: PartitionLog, read: LogRead) {
  return readAtStartup(log.read(read));
}

/** The aborted transactions with records in [from, upTo), at once. */
export function abortedIn(log: PartitionLog, from: Offset, upTo: Offset) {
  return readAtStartup(findAborted(log['log'], from, upTo));
}

/** Searches the local records by time, at once. */
export function offsetForTime(log: PartitionLog, timestamp: TimestampMs, from = log.logStartOffset) {
  return readAtStartup(findByTimestamp(log['log'], timestamp, from));
}

/** Finds the local record with the largest timestamp, at once. */
export function newestRecord(log: PartitionLog) {
  return readAtStartup(findMaxTimestamp(log['log']));
}

/** Reads off the event loop, also in the tail of the log. */
export function readAsync(log: PartitionLog, read: LogRead): Promise<Result<FetchedRecords<Buffer>>> {
  return fetchAsync(log['log'], read) as Promise<Result<FetchedRecords<Buffer>>>;
}

/** Reads off the event loop into the shared buffers, as for a consumer, also in the tail of the log. */
export function fetchForClient(log: PartitionLog, read: LogRead, listsAborted: boolean) {
  return fetchAsync(log['log'], { ...read, listsAborted, readNowMax: 0 });
}

/** Finds batches as a consumer's fetch does in the tail of a log, also before it. */
export function locate(log: PartitionLog, read: LogRead, readNowMax: number) {
  return fetchResult(readAtStartup(fetchTail(log['log'], { ...read, readNowMax })));
}
