import { MalformedInput } from '@milena/bytes';
import { brokerBackupRpcs, incrementalAlterConfigsRpc, type Plain } from '@milena/cluster-protocol';
import { failure, NO_NODE, offset, success, type Result, type TimestampMs } from '@milena/model';
import { forEachConcurrently, pause, TimeSlicer } from '@milena/platform';
import type { RestoreRecordsRequest, RestoreRecordsResponse } from '@milena/proto/broker/broker_backup';
import { batchesOf, clearProducer, encodeTransactionMarker, stampBatch } from '@milena/record-batch';
import { RESTORING_KEY, type CompactedBackup } from '@milena/recovery-points';
import { isObjectLost } from '@milena/remote-log';
import { MIRROR_COORDINATOR_EPOCH, type Partition } from '@milena/replica-manager';
import type { BackupContext } from '../backup-context';
import { readBackupObject } from '../format/backup-object';
import { backupSegmentKey, parseBackupSegmentKey } from '../format/point-keys';
import { storeFailure } from '../store-failure';
import type { PlannedTopic } from './plan-topics';
import { callLeader, change, type RestorePass } from './restore-pass';

const CONCURRENT_PARTITIONS = 8;
const COMMIT_WAIT_MS = 15_000;
const COMMIT_POLL_MS = 10;
const NOT_LEADER = failure('NOT_LEADER_OR_FOLLOWER', 'The broker does not lead the partition.');

/** Fills a compacted topic that was created with `RESTORING_KEY`, and then opens it to clients. It can be repeated. */
export async function fillCompactedTopic(
  pass: RestorePass,
  topic: PlannedTopic,
  backups: readonly CompactedBackup[],
): Promise<Result<unknown>> {
  pass.report.progress(`Restoring the records of topic ${topic.name}`);
  const filled = await forEachConcurrently(backups, CONCURRENT_PARTITIONS, (backup) =>
    fillPartition(pass, topic, backup),
  );
  if (!filled.ok) return filled;
  const changes = [{ name: RESTORING_KEY, operation: 'DELETE' as const, value: undefined }];
  const resources = [{ resource: { type: 'TOPIC', name: topic.name } as const, changes }];
  const response = await change(pass, incrementalAlterConfigsRpc, { resources, validateOnly: false });
  return response.ok ? (response.value.resources[0]?.result ?? response) : response;
}

async function fillPartition(
  pass: RestorePass,
  topic: PlannedTopic,
  backup: CompactedBackup,
): Promise<Result<unknown>> {
  const { partition, startOffset } = backup;
  const locate = (): Promise<Result<{ nodeId: number }>> => {
    const nodeId = pass.image().partition(topic.id, partition)?.leader ?? NO_NODE;
    const offline = failure('LEADER_NOT_AVAILABLE', `Partition ${topic.name}-${partition} has no leader.`);
    return Promise.resolve(nodeId === NO_NODE ? offline : success({ nodeId }));
  };
  const request = {
    topicId: topic.id,
    partition,
    startOffset,
    ownStore: pass.source === pass.store,
    clearSequences: topic.id !== topic.sourceId,
    expectedOffset: 0,
  };
  const send = (key: string) => callLeader(pass, locate, brokerBackupRpcs.restoreRecords, { ...request, key });
  for (const { name, baseOffset } of backup.segments) {
    const response = await send(backupSegmentKey(backup, name));
    if (response.ok) {
      request.expectedOffset = response.value.endOffset;
      continue;
    }
    if (response.error.code !== 'POLICY_VIOLATION') return response;
    const message = `Partition ${topic.name}-${partition} is restored only up to offset ${baseOffset}. ${response.error.message}`;
    pass.report.warn(message, { dataLoss: true });
    if (!pass.request.allowDataLoss) return failure('CORRUPT_MESSAGE', message);
    break;
  }
  return send('');
}

/** Handles RestoreRecords on the leader. The batches keep their offsets, and get the current leader epoch. */
export async function appendRestoredRecords(
  context: BackupContext,
  request: Plain<RestoreRecordsRequest>,
): Promise<Result<Plain<RestoreRecordsResponse>>> {
  const { key, startOffset, expectedOffset } = request;
  const rejected = (rejection: string) => success({ rejection, endOffset: 0 });
  const store = request.ownStore ? context.store : context.source;
  if (store === undefined || (key !== '' && parseBackupSegmentKey(key) === undefined))
    return failure(
      'INVALID_CONFIG',
      `Broker ${context.config.nodeId} cannot restore ${key}. Set remote.log.restore.url on all brokers.`,
    );
  const runs: Buffer[] = [];
  const read =
    key === '' ? undefined : await readBackupObject(context, { store, key }, (run) => runs.push(checkedRun(run)));
  if (read?.ok === false) return isObjectLost(read.error) ? rejected(read.error.message) : storeFailure(read.error);
  const partition = context.replicas.hosted.byId(request.topicId, request.partition);
  const leaderEpoch = partition?.leaderState?.leaderEpoch;
  if (partition === undefined || leaderEpoch === undefined) return NOT_LEADER;
  const isCurrent = (): boolean => partition.leaderState?.leaderEpoch === leaderEpoch && partition.settings.isRestoring;
  if (!isCurrent()) return rejected(`The config ${RESTORING_KEY} was removed from the topic.`);
  if (partition.log.logEndOffset < expectedOffset)
    return rejected('The partition has lost restored records in an unclean election.');
  const started =
    partition.log.logEndOffset < startOffset ? partition.asLeader.restartAt(offset(startOffset)) : undefined;
  if (started?.ok === false) return started;
  const slicer = new TimeSlicer(context.platform);
  for (const run of key === '' ? abortMarkers(partition, context.platform.clock.wallMs()) : runs) {
    if (request.clearSequences) for (const batch of batchesOf(run)) clearProducer(batch, MIRROR_COORDINATOR_EPOCH);
    const appended = isCurrent() ? appendMissing(partition, run, leaderEpoch) : NOT_LEADER;
    if (!appended.ok) return appended;
    if (slicer.isDue()) await slicer.pause();
  }
  const endOffset = partition.log.logEndOffset;
  for (
    let waitedMs = 0;
    isCurrent() && waitedMs < COMMIT_WAIT_MS && !context.signal.aborted;
    waitedMs += COMMIT_POLL_MS
  ) {
    if (partition.highWatermark >= endOffset) return success({ rejection: '', endOffset });
    await pause(context.platform.timers, COMMIT_POLL_MS, context.signal);
  }
  return failure('REQUEST_TIMED_OUT', 'The followers have not replicated the restored records.');
}

/** Throws MalformedInput unless `run` consists of complete batches. */
export function checkedRun(run: Buffer): Buffer {
  let length = 0;
  for (const { bytes } of batchesOf(run)) length += bytes.length;
  if (length !== run.length) throw new MalformedInput('it has an incomplete batch');
  return run;
}

/**
 * Yields a marker for each open transaction, at the log end offset. Such a transaction began after the recovery point had
 * taken its group offsets, so its work is repeated.
 */
function* abortMarkers({ log }: Partition, timestamp: TimestampMs): Iterable<Buffer> {
  const open = [...log.producers()].filter(({ currentTxnFirstOffset }) => currentTxnFirstOffset >= 0);
  for (const { producerId, epoch: producerEpoch } of open) {
    // The lowest coordinator epoch fences no coordinator of this cluster.
    const marker = encodeTransactionMarker({
      outcome: 'abort',
      producerId,
      producerEpoch,
      coordinatorEpoch: 0,
      timestamp,
    });
    stampBatch(marker, { baseOffset: log.logEndOffset, partitionLeaderEpoch: 0 });
    yield marker;
  }
}

/** Appends the batches that the log does not have from an earlier request. */
function appendMissing(
  { log, directory, asLeader }: Partition,
  run: Buffer,
  partitionLeaderEpoch: number,
): Result<unknown> {
  let present = 0;
  for (const { header, bytes } of batchesOf(run)) {
    if (header.nextOffset <= log.logEndOffset) present += bytes.length;
    else stampBatch(bytes, { baseOffset: header.baseOffset, partitionLeaderEpoch });
  }
  if (present === run.length) return success(undefined);
  if (!directory.diskSpace.admitProduced(run.length - present))
    return failure('KAFKA_STORAGE_ERROR', 'The disk of the log directory is full.');
  return asLeader.appendMirrored(run.subarray(present));
}
