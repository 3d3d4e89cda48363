import type { MessageInitShape } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { restoreTopicsRpc } from '@milena/cluster-protocol';
import { failure, hasRemoteRecords, inBatches, success, type RemoteLogState, type Result } from '@milena/model';
import { forEachConcurrently } from '@milena/platform';
import type { RestoredPartitionSchema } from '@milena/proto/admin/backup';
import { newObjectName, stateOfManifest, writeRebuiltManifest, type RemotePartition } from '@milena/remote-log';
import { isRestoredInPlace } from '../backup-context';
import { storeFailure } from '../store-failure';
import { copyRemoteLog } from './copy-remote-log';
import { findRemoteLog, type FoundRemoteLog } from './find-remote-log';
import type { LoadedBackup } from './load-backup';
import type { PlannedTopic } from './plan-topics';
import { OffsetRestorer } from './offset-restorer';
import { change, type RestorePass } from './restore-pass';

/** How far leader epochs are raised, as in a quorum recovery. Objects, batches and clients have the source's epochs. */
const EPOCH_STEP = 1_000_000;
const EPOCH_MAX = 2 ** 31 - 1 - EPOCH_STEP;
const PARTITIONS_PER_BATCH = 500;
const CONCURRENT_PARTITIONS = 8;
const NO_OBJECTS =
  'It had remote records at the last backup, and has no objects now. Unless its records were deleted on purpose, the objects are lost.';
/** The last millisecond that a google.protobuf.Timestamp can hold. */
const TIMESTAMP_MAX = 253_402_300_799_999;

/** A topic with what has been found of its partitions so far. */
interface FoundTopic {
  readonly topic: PlannedTopic;
  leaderEpoch: number;
  readonly remoteLogs: Map<number, RemoteLogState>;
  readonly partitions: Map<number, MessageInitShape<typeof RestoredPartitionSchema>>;
}

/**
 * Restores topics, a batch at a time: their objects, then their group offsets, and last the topics themselves. A topic
 * that exists is thus complete, so that a second attempt skips it, and no consumer sees it without its offsets.
 */
export class TopicRestorer {
  readonly offsets: OffsetRestorer;
  readonly #lowered: string[] = [];
  readonly #expiring = new Set<string>();
  readonly #emptied = new Set<string>();
  #doneCount = 0;
  #totalCount = 0;

  constructor(
    private readonly pass: RestorePass,
    backup: LoadedBackup,
  ) {
    this.offsets = new OffsetRestorer(pass, backup.offsets);
  }

  async restore(topics: readonly PlannedTopic[]): Promise<Result<void>> {
    const { report } = this.pass;
    const image = this.pass.image();
    const missing = topics.filter(({ id }) => image.topicById(id) === undefined);
    const present = topics.filter(({ id }) => image.topicById(id) !== undefined).map(({ name }) => name);
    report.warnAbout(present, 'An earlier attempt has restored these topics, which are left as they are');
    this.#totalCount = missing.reduce((sum, { partitionCount }) => sum + partitionCount, 0);
    for (const batch of inBatches(missing, PARTITIONS_PER_BATCH, ({ partitionCount }) => partitionCount)) {
      const restored = await this.#restoreBatch(batch);
      if (!restored.ok) return restored;
    }
    const untiered = topics.filter(({ isTiered }) => !isTiered).map(({ name }) => name);
    report.warnAbout(untiered, 'These topics are not tiered, and are restored WITHOUT RECORDS');
    report.warnAbout([...this.#emptied], 'The remote records of these partitions have expired since the last backup');
    report.warnAbout(this.#lowered, 'This cluster has too few brokers for the replication factor of these topics');
    report.warnAbout(
      [...this.#expiring],
      'These topics have records that are older than their retention.ms, which stay only until you resume retention',
    );
    return success(undefined);
  }

  async #restoreBatch(topics: readonly PlannedTopic[]): Promise<Result<void>> {
    const { pass } = this;
    const found = topics.map((topic): FoundTopic => {
      return { topic, leaderEpoch: topic.leaderEpoch, remoteLogs: new Map(), partitions: new Map() };
    });
    const partitions = found.flatMap((each) => each.topic.remotePartitions.map((index) => ({ each, index })));
    this.#progress(topics.reduce((sum, { partitionCount }) => sum + partitionCount, -partitions.length));
    const examined = await forEachConcurrently(partitions, CONCURRENT_PARTITIONS, ({ each, index }) =>
      this.#restorePartition(each, index),
    );
    if (!examined.ok) return examined;
    const exhausted = found.find(({ leaderEpoch }) => leaderEpoch + EPOCH_STEP > EPOCH_MAX);
    if (exhausted !== undefined)
      return failure('POLICY_VIOLATION', `The leader epochs of topic '${exhausted.topic.name}' are exhausted.`);
    const committed = await this.offsets.restore(found);
    if (!committed.ok) return committed;
    const restorable = found.map(({ topic, leaderEpoch, remoteLogs }) => ({
      name: topic.name,
      topicId: topic.id,
      partitionCount: topic.partitionCount,
      replicationFactor: topic.replicationFactor,
      leaderEpoch: leaderEpoch + EPOCH_STEP,
      configs: topic.configs,
      remoteLogs,
    }));
    const response = await change(pass, restoreTopicsRpc, { topics: restorable, validateOnly: pass.isDryRun });
    const factors = response.ok ? response.value.result : response;
    if (!factors.ok) return factors;
    for (const [index, each] of found.entries()) this.#reportTopic(each, factors.value[index] ?? 0);
    return success(undefined);
  }

  async #restorePartition(found: FoundTopic, index: number): Promise<Result<void>> {
    const { pass } = this;
    const { topic } = found;
    const known = topic.remoteLogs.get(index);
    const query = { store: pass.source, partition: { topicId: topic.id, partition: index }, known };
    const log =
      pass.isDryRun || isRestoredInPlace(pass)
        ? await findRemoteLog(query, pass.signal).then((result) => (result.ok ? result : storeFailure(result.error)))
        : await copyRemoteLog(pass, query, () => this.#progress(0));
    if (!log.ok) return log;
    const { state, leaderEpoch } = log.value;
    const name = `${topic.name}-${index}`;
    const isEmpty = !hasRemoteRecords(state);
    const isEmptied = isEmpty && known !== undefined && known.segmentCount > 0 && log.value.losses.length === 0;
    const isExpired = this.#isExpired(topic, known?.maxTimestamp ?? -1);
    const losses = isEmptied && !isExpired ? [NO_OBJECTS] : log.value.losses;
    if (losses.length > 0) {
      const outcome = isEmpty ? 'without records' : `with the offsets ${state.startOffset} to ${state.endOffset - 1}`;
      const message = `Partition ${name} is restored ${outcome}. ${losses.slice(0, 3).join(' ')}`;
      pass.report.warn(message, { dataLoss: true });
      // The dry run has found no loss, so the source has changed since.
      if (!pass.isDryRun && !pass.request.allowDataLoss) return failure('CORRUPT_MESSAGE', message);
    } else if (isEmptied) this.#emptied.add(name);
    const expiredBytes = this.#expiredBytes(topic, log.value);
    if (expiredBytes > 0) this.#expiring.add(topic.name);
    const lastRecordMs = log.value.segments.at(-1)?.maxTimestamp ?? -1;
    const listed = await this.#withManifest(topic, query.partition, log.value);
    if (!listed.ok) return listed;
    found.leaderEpoch = Math.max(found.leaderEpoch, leaderEpoch);
    found.remoteLogs.set(index, listed.value);
    found.partitions.set(index, {
      partitionIndex: index,
      startOffset: BigInt(state.startOffset),
      endOffset: BigInt(state.endOffset),
      sizeBytes: BigInt(state.sizeBytes),
      expiredBytes: BigInt(expiredBytes),
      ...(lastRecordMs >= 0 && lastRecordMs <= TIMESTAMP_MAX && { lastRecordTime: timestampFromMs(lastRecordMs) }),
    });
    this.#progress(1);
    return success(undefined);
  }

  /** Returns the state to restore, after writing a manifest to this cluster's store if the segments have none. */
  async #withManifest(
    topic: PlannedTopic,
    partition: RemotePartition,
    found: FoundRemoteLog,
  ): Promise<Result<RemoteLogState>> {
    const { store, signal, platform, config, image, isDryRun } = this.pass;
    const { state, segments, leaderEpoch } = found;
    if (!found.needsManifest || isDryRun) return success(state);
    const origin = { version: state.version, leaderEpoch, ownerTag: image().remoteStorage?.ownerTag ?? '' };
    const manifest = await writeRebuiltManifest(
      { store, partition, signal },
      {
        topicName: topic.name,
        startOffset: state.startOffset,
        segments,
        segmentsPerPage: config.limits.remoteSegmentsPerPage,
        newName: () => newObjectName(origin, platform.random),
      },
    );
    return manifest.ok ? success(stateOfManifest(manifest.value)) : storeFailure(manifest.error);
  }

  #isExpired({ retentionMs }: PlannedTopic, timestamp: number): boolean {
    return retentionMs >= 0 && this.pass.platform.clock.wallMs() - timestamp > retentionMs;
  }

  #expiredBytes(topic: PlannedTopic, { segments }: FoundRemoteLog): number {
    let bytes = 0;
    for (const { retentionTimestamp, sizeBytes } of segments) {
      if (!this.#isExpired(topic, retentionTimestamp)) break;
      bytes += sizeBytes;
    }
    return bytes;
  }

  #reportTopic({ topic, partitions }: FoundTopic, replicationFactor: number): void {
    const { report, isDryRun, request } = this.pass;
    const { name, partitionCount, isTiered } = topic;
    if (replicationFactor < topic.replicationFactor)
      this.#lowered.push(`${name} (${replicationFactor} instead of ${topic.replicationFactor})`);
    if (isDryRun && !request.validateOnly) return;
    const inOrder = topic.remotePartitions.flatMap((index) => partitions.get(index) ?? []);
    const value = { name: `topics/${name}`, partitionCount, replicationFactor, tiered: isTiered, partitions: inOrder };
    report.add({ case: 'restoredTopic', value });
  }

  #progress(partitionCount: number): void {
    this.#doneCount += partitionCount;
    const step = this.pass.isDryRun ? 'Checking partitions' : 'Restoring partitions';
    this.pass.report.progress(step, this.#doneCount, this.#totalCount);
  }
}
