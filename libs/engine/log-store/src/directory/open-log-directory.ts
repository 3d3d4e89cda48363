import { openDiskQueue } from '@milena/disk-queue';
import {
  failure,
  parseTopicPartition,
  success,
  topicPartitionName,
  ZERO_OFFSET,
  type Offset,
  type Result,
  type TopicPartition,
} from '@milena/model';
import { CLEAN_SHUTDOWN_FILE, takeCleanShutdown } from '../checkpoints/clean-shutdown-file';
import { DirectoryCheckpoints, type CheckpointKind } from '../checkpoints/directory-checkpoints';
import { MissingRecords } from '../checkpoints/missing-records';
import { DiskReads } from '../base/disk-reads';
import { LogDirectory, type LogDirectoryOptions } from './log-directory';
import { openPartitionLog } from '../log/open-partition-log';
import { parentDirectory } from '../checkpoints/small-file';
import { RetiredDirectories } from './retired-directories';
import type { PartitionLog } from '../log/partition-log';
import type { PartitionLogOptions } from '../base/log-options';

const LOCK_FILE = '.lock';
const WRITE_BUFFER_BYTES = 32 * 1024 * 1024;

/** The logs and leftover directories found in a log directory. */
interface LoadedPartitions {
  readonly logs: Map<string, PartitionLog>;
  readonly deletedDirs: string[];
  readonly interruptedMoves: TopicPartition[];
}

/** Matches Kafka's directory name for a future log: a partition that is being moved here from another log directory. */
const FUTURE_DIRECTORY = /^(.+-\d+)\.[0-9a-f]{32}-future$/;

/**
 * Locks a log directory and opens all partitions in it. Returns KAFKA_STORAGE_ERROR if another process holds the lock,
 * or the error from `verify`. After a crash, an empty partition without a readable topic id is renamed as stray
 * (KAFKA-16814). A partition that lost durable records gets a `missing-records` marker. Throws DiskError on I/O errors.
 */
export async function openLogDirectory(given: LogDirectoryOptions): Promise<Result<LogDirectory>> {
  const { logger, path, verify, writeBufferBytes: bufferBytes = WRITE_BUFFER_BYTES } = given;
  given.disk.makeDirectory(path);
  await given.disk.fsyncDirectory(parentDirectory(path));
  const lock = given.disk.lock(`${path}/${LOCK_FILE}`);
  if (lock === undefined) return failure('KAFKA_STORAGE_ERROR', `log directory ${path} is in use by another process`);
  try {
    const verified = verify?.(path) ?? success(undefined);
    if (!verified.ok) {
      lock.release();
      return verified;
    }
    const { disk, queue } = openDiskQueue(given, { root: path, bufferBytes, pageCache: given.pageCache });
    const options = { reads: new DiskReads(), ...given, disk };
    const shutdown = await takeCleanShutdown(disk, `${path}/${CLEAN_SHUTDOWN_FILE}`);
    const wasCleanShutdown = shutdown !== undefined;
    const checkpoints = new DirectoryCheckpoints(disk, path, logger);
    const retired = new RetiredDirectories(disk, path);
    const read = (kind: CheckpointKind) =>
      wasCleanShutdown ? checkpoints.read(kind) : retired.withoutStaleEntries(checkpoints.read(kind));
    const holder: { directory?: LogDirectory } = {};
    const onRecoveryPointLowered = (): void => holder.directory?.checkpointSoon();
    const found = openPartitions(options, read, wasCleanShutdown, { queue, onRecoveryPointLowered });
    const losses = [...found.logs.values()].filter((log) => log.recovery.lostDurableData);
    // A broker that lost records must not register as one that has them all.
    const isIntact = losses.length === 0 && [...found.logs.values()].every((log) => log.recovery.truncatedBytes === 0);
    // After a crash, a non-empty log may end below its checkpointed recovery point merely because it was truncated.
    const isCertain = (log: PartitionLog): boolean =>
      wasCleanShutdown || log.logEndOffset === log.localLogStartOffset || new MissingRecords(disk, log.dir).isMarked;
    for (const log of losses.filter(isCertain)) await markMissingRecords(options, log);
    const directory = new LogDirectory(options, {
      ...found,
      lock,
      queue,
      ignoresCase: given.disk.exists(`${path}/META.PROPERTIES`),
      checkpoints,
      retired,
      highWatermarks: read('replication'),
      wasCleanShutdown,
      cleanShutdownEpoch: isIntact ? shutdown?.brokerEpoch : undefined,
    });
    holder.directory = directory;
    const strays = wasCleanShutdown ? [] : [...directory.logs()].filter((log) => isStray(directory, log));
    for (const stray of strays) await directory.isolateStray(stray.topicPartition);
    queue.start();
    return success(directory);
  } catch (error) {
    lock.release();
    throw error;
  }
}

async function markMissingRecords(
  { disk, logger }: LogDirectoryOptions,
  { dir, logEndOffset }: PartitionLog,
): Promise<void> {
  const missing = new MissingRecords(disk, dir);
  await missing.markMissing();
  logger.error(
    'replica has lost records: it cannot lead until it has fetched them, unless its topic allows unclean elections',
    {
      directory: dir,
      logEndOffset,
      otherwise: `restore the partition directory, or accept the loss: rm ${missing.path}; then restart the broker`,
    },
  );
}

function isStray(
  directory: LogDirectory,
  { topicId, topicPartition, localLogStartOffset, logEndOffset }: PartitionLog,
): boolean {
  const isEmpty = localLogStartOffset === logEndOffset && directory.missingRecords(topicPartition) === undefined;
  return topicId === undefined && isEmpty;
}

/**
 * Returns the partitions that have durable records according to the checkpoint but no directory, not even a renamed
 * one.
 */
function lostPartitions(names: readonly string[], recoveryPoints: ReadonlyMap<string, Offset>): readonly string[] {
  const present = new Set(names);
  return [...recoveryPoints]
    .filter(([name, at]) => at > 0 && !present.has(name) && !names.some((other) => other.startsWith(`${name}.`)))
    .map(([name]) => name);
}

function openPartitions(
  options: LogDirectoryOptions,
  read: DirectoryCheckpoints['read'],
  cleanShutdown: boolean,
  shared: Pick<PartitionLogOptions, 'queue' | 'onRecoveryPointLowered'>,
): LoadedPartitions {
  const { disk, clock, logger, path, config } = options;
  const recoveryPoints = read('recovery-point');
  const logStarts = read('log-start');
  const firstDirty = read('cleaner');
  const found: LoadedPartitions = { logs: new Map(), deletedDirs: [], interruptedMoves: [] };
  const names = disk.list(path);
  const lost = lostPartitions(names, recoveryPoints);
  for (const name of [...names, ...lost]) {
    const dir = `${path}/${name}`;
    if (!disk.isDirectory(dir) && !lost.includes(name)) continue;
    const moving = parseTopicPartition(FUTURE_DIRECTORY.exec(name)?.[1] ?? '');
    if (moving !== undefined) found.interruptedMoves.push(moving);
    if (moving !== undefined || name.endsWith('-delete')) found.deletedDirs.push(dir);
    const topicPartition = parseTopicPartition(name);
    // Skip other directories: strays from an earlier start, the metadata log, lost+found.
    if (topicPartition === undefined || topicPartition.topic === '__cluster_metadata') continue;
    const log = openPartitionLog({
      disk,
      clock,
      logger,
      dir,
      topicPartition,
      config,
      timers: options.timers,
      reads: options.reads,
      recoveryPoint: recoveryPoints.get(name) ?? ZERO_OFFSET,
      logStartOffset: logStarts.get(name) ?? ZERO_OFFSET,
      firstDirtyOffset: firstDirty.get(name) ?? ZERO_OFFSET,
      cleanShutdown,
      isCheckpointed: true,
      ...shared,
      recoveryRules: undefined,
    });
    found.logs.set(topicPartitionName(topicPartition), log);
    const { scannedSegments, truncatedBytes, lostDurableData } = log.recovery;
    if (scannedSegments > 0)
      logger.info('recovered log', { directory: dir, scannedSegments, truncatedBytes, lostDurableData });
  }
  return found;
}
