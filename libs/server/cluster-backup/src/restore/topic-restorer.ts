import type { MessageInitShape } from '@bufbuild/protobuf';
import { timestampFromMs } from '@bufbuild/protobuf/wkt';
import { restoreTopicsRpc } from '@milena/cluster-protocol';
import { failure, inBatches, success, type RemoteLogState, type Result } from '@milena/model';
import { forEachConcurrently } from '@milena/platform';
import type { RestoredPartitionSchema } from '@milena/proto/admin/backup';
import { RESTORING_KEY, RETENTION_PAUSED_KEY, type CompactedBackup } from '@milena/recovery-points';
import { newObjectName, stateOfManifest, writeRebuiltManifest } from '@milena/remote-log';
import { isRestoredInPlace } from '../backup-context';
import type { RecoveryPoint } from '../format/recovery-point';
import { storeFailure } from '../store-failure';
import { copyRemoteLog, copyToTopic } from './copy-remote-log';
import { checkCompacted, checkRemoteLog, isExpired, isOversized, logQuery, startsExpired } from './examine-partition';
import { findPointLog } from './find-point-log';
import type { FoundRemoteLog } from './find-remote-log';
import { OffsetRestorer } from './offset-restorer';
import type { PlannedTopic } from './plan-topics';
import { fillCompactedTopic } from './restore-compacted';
import { change, type RestorePass } from './restore-pass';

/** How far leader epochs are raised, as in a quorum recovery. Objects, batches and clients have the source's epochs. */
const EPOCH_STEP = 1_000_000;
const EPOCH_MAX = 2 ** 31 - 1 - EPOCH_STEP;
const PARTITIONS_PER_BATCH = 500;
const CONCURRENT_PARTITIONS = 8;
/** The last millisecond that a google.protobuf.Timestamp can hold. */
const TIMESTAMP_MAX = 253_402_300_799_999;

/** A topic with what has been found of its partitions so far. */
interface FoundTopic {
  readonly topic: PlannedTopic;
  leaderEpoch: number;
  readonly remoteLogs: Map<number, RemoteLogState>;
  readonly compacted: Map<number, CompactedBackup>;
  readonly partitions: Map<number, MessageInitShape<typeof RestoredPartitionSchema>>;
}

/**
 * Restores topics, a batch at a time: their objects, then their group offsets, and last the topics themselves. A topic
 * that exists is thus complete, so that a second attempt skips it, and no consumer sees it without its offsets. The
 * exception is a compacted topic, which is filled afterwards, and rejects clients until then.
 */
export class TopicRestorer {
  readonly offsets: OffsetRestorer;
  /** Whether a request to create topics has been sent. */
  hasCreated = false;
  readonly #lowered: string[] = [];
  readonly #expiring = new Set<string>();
  /** The topics that get `RETENTION_PAUSED_KEY`. The restore of a cluster pauses all tiered topics in another way. */
  readonly #paused = new Set<string>();
  readonly #shortened = new Set<string>();
  readonly #cutAtPoint = new Set<string>();
  #doneCount = 0;
  #totalCount = 0;

  /** `offsets` are the group offsets to restore, if any. */
  constructor(
    private readonly pass: RestorePass,
    offsets: RecoveryPoint['offsets'] | undefined,
  ) {
    this.offsets = new OffsetRestorer(pass, offsets);
  }

  async restore(topics: readonly PlannedTopic[]): Promise<Result<void>> {
    const { report } = this.pass;
    const image = this.pass.image();
    const isComplete = ({ id, name }: PlannedTopic): boolean =>
      image.topicById(id) !== undefined && image.configValue({ type: 'TOPIC', name }, RESTORING_KEY) === undefined;
    const missing = topics.filter((topic) => !isComplete(topic));
    const present = topics.filter(isComplete).map(({ name }) => name);
    report.warnAbout(present, 'An earlier attempt has restored these topics, which are left as they are');
    this.#totalCount = missing.reduce((sum, { partitionCount }) => sum + partitionCount, 0);
    for (const batch of inBatches(missing, PARTITIONS_PER_BATCH, ({ partitionCount }) => partitionCount)) {
      const restored = await this.#restoreBatch(batch);
      if (!restored.ok) return restored;
    }
    const empty = topics.filter(({ kind }) => kind === 'empty').map(({ name }) => name);
    report.warnAbout(empty, 'The backup does not protect these topics, which are restored WITHOUT RECORDS');
    report.warnAbout([...this.#shortened], 'Records of these partitions have expired or were deleted since the backup');
    report.warnAbout(
      [...this.#cutAtPoint],
      'These partitions are restored without their newest uploads, because the records before those were deleted and never uploaded',
    );
    report.warnAbout(
      [...this.offsets.skippingGroups],
      'These groups skip records that were deleted after the recovery point, whose results the restore may lack',
    );
    report.warnAbout(this.#lowered, 'This cluster has too few brokers for the replication factor of these topics');
    report.warnAbout(
      [...this.#expiring],
      'These topics have records that are older than their retention.ms, which stay only until you resume retention',
    );
    report.warnAbout(
      [...this.#paused],
      `Retention would at once delete restored records of these topics, so it is paused until you delete their config ${RETENTION_PAUSED_KEY}`,
    );
    return success(undefined);
  }

  async #restoreBatch(topics: readonly PlannedTopic[]): Promise<Result<void>> {
    const { pass } = this;
    const found = topics.map((topic): FoundTopic => {
      return {
        topic,
        leaderEpoch: topic.leaderEpoch,
        remoteLogs: new Map(),
        compacted: new Map(),
        partitions: new Map(),
      };
    });
    const partitions = found.flatMap((each) => each.topic.storedPartitions.map((index) => ({ each, index })));
    this.#progress(topics.reduce((sum, { partitionCount }) => sum + partitionCount, -partitions.length));
    const examined = await forEachConcurrently(partitions, CONCURRENT_PARTITIONS, ({ each, index }) => {
      const backup = each.topic.backups.get(index);
      return backup?.kind === 'compacted' ? this.#examineCompacted(each, backup) : this.#restoreRemoteLog(each, index);
    });
    if (!examined.ok) return examined;
    const exhausted = found.find(({ leaderEpoch }) => leaderEpoch + EPOCH_STEP > EPOCH_MAX);
    if (exhausted !== undefined)
      return failure('POLICY_VIOLATION', `The leader epochs of topic '${exhausted.topic.name}' are exhausted.`);
    // Offsets belong to a name, so they must not be committed if a client has created that topic during the copy.
    const isCreatable = pass.isDryRun || pass.request.topic === '' ? examined : await this.#create(found, true);
    if (!isCreatable.ok) return isCreatable;
    const committed = await this.offsets.restore(
      found.map(({ topic, remoteLogs, compacted }) => ({
        topic,
        ranges: topic.kind === 'compacted' ? compacted : remoteLogs,
      })),
    );
    const factors = committed.ok ? await this.#create(found, pass.isDryRun) : committed;
    if (!factors.ok) return factors;
    for (const [index, each] of found.entries()) {
      const isFilled = pass.isDryRun || each.topic.kind !== 'compacted';
      const filled = isFilled ? factors : await fillCompactedTopic(pass, each.topic, [...each.compacted.values()]);
      if (!filled.ok) return filled;
      this.#reportTopic(each, factors.value[index] ?? 0);
    }
    return success(undefined);
  }

  /** Returns the replication factors. */
  async #create(found: readonly FoundTopic[], validateOnly: boolean): Promise<Result<readonly number[]>> {
    const topics = found.map(({ topic, leaderEpoch, remoteLogs }) => ({
      name: topic.name,
      topicId: topic.id,
      partitionCount: topic.partitionCount,
      replicationFactor: topic.replicationFactor,
      leaderEpoch: leaderEpoch + EPOCH_STEP,
      configs: this.#configsOf(topic),
      remoteLogs,
    }));
    this.hasCreated ||= !validateOnly;
    const response = await change(this.pass, restoreTopicsRpc, {
      topics,
      hasNewIds: this.pass.request.topic !== '',
      validateOnly,
    });
    return response.ok ? response.value.result : response;
  }

  #configsOf({ name, kind, configs }: PlannedTopic): ReadonlyMap<string, string> {
    const all = new Map(configs);
    if (kind === 'compacted') all.set(RESTORING_KEY, 'true');
    if (this.#paused.has(name)) all.set(RETENTION_PAUSED_KEY, 'true');
    return all;
  }

  async #examineCompacted(found: FoundTopic, backup: CompactedBackup): Promise<Result<void>> {
    const intact = await checkCompacted(this.pass, found.topic, backup);
    if (!intact.ok) return intact;
    const { partition, startOffset, endOffset, segments } = intact.value;
    const sizeBytes = segments.reduce((sum, { batchBytes }) => sum + batchBytes, 0);
    const isOld = await startsExpired(this.pass, found.topic, intact.value);
    if (!isOld.ok) return isOld;
    if (found.topic.hasRetention && (isOld.value || isOversized(found.topic, sizeBytes)))
      this.#paused.add(found.topic.name);
    found.compacted.set(partition, intact.value);
    found.partitions.set(partition, {
      partitionIndex: partition,
      startOffset: BigInt(startOffset),
      endOffset: BigInt(endOffset),
      sizeBytes: BigInt(sizeBytes),
    });
    this.#progress(1);
    return success(undefined);
  }

  async #restoreRemoteLog(found: FoundTopic, index: number): Promise<Result<void>> {
    const { pass } = this;
    const { topic } = found;
    const query = logQuery(pass, topic, index);
    const log =
      pass.isDryRun || isRestoredInPlace(pass)
        ? await findPointLog(query, pass.signal).then((result) => (result.ok ? result : storeFailure(result.error)))
        : await copyRemoteLog(pass, query, () => this.#progress(0));
    if (!log.ok) return log;
    const isEmptied = checkRemoteLog(pass, topic, query, log.value);
    if (!isEmptied.ok) return isEmptied;
    const isShortened = pass.request.asOfMs > 0 && log.value.state.startOffset > (query.point?.startOffset ?? Infinity);
    if (isEmptied.value || isShortened) this.#shortened.add(`${topic.name}-${index}`);
    if (log.value.hasLaterRecords === true) this.#cutAtPoint.add(`${topic.name}-${index}`);
    const expiredBytes = this.#expiredBytes(topic, log.value);
    const { state, leaderEpoch, segments } = log.value;
    if (pass.request.topic === '') {
      if (expiredBytes > 0) this.#expiring.add(topic.name);
    } else if (topic.hasRetention && (expiredBytes > 0 || isOversized(topic, state.sizeBytes)))
      this.#paused.add(topic.name);
    const lastRecordMs = segments.at(-1)?.maxTimestamp ?? -1;
    const restored = pass.isDryRun ? success(state) : await this.#completeObjects(topic, index, log.value);
    if (!restored.ok) return restored;
    found.leaderEpoch = Math.max(found.leaderEpoch, leaderEpoch);
    found.remoteLogs.set(index, restored.value);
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

  /** Returns the state to restore, after copying the segments to the topic's new id and writing a manifest, as needed. */
  async #completeObjects(topic: PlannedTopic, index: number, found: FoundRemoteLog): Promise<Result<RemoteLogState>> {
    const { store, signal, platform, config, image } = this.pass;
    const partition = { topicId: topic.id, partition: index };
    const source = { ...partition, topicId: topic.sourceId };
    const log =
      topic.id === topic.sourceId ? success(found) : await copyToTopic(this.pass, { source, partition }, found);
    if (!log.ok) return log;
    const { state, segments, leaderEpoch, needsManifest } = log.value;
    if (!needsManifest) return success(state);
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

  #expiredBytes(topic: PlannedTopic, { segments }: FoundRemoteLog): number {
    let bytes = 0;
    for (const { retentionTimestamp, sizeBytes } of segments) {
      if (!isExpired(this.pass, topic, retentionTimestamp)) break;
      bytes += sizeBytes;
    }
    return bytes;
  }

  #reportTopic({ topic, partitions }: FoundTopic, replicationFactor: number): void {
    const { report, isDryRun, request } = this.pass;
    const { name, partitionCount, kind } = topic;
    if (replicationFactor < topic.replicationFactor)
      this.#lowered.push(`${name} (${replicationFactor} instead of ${topic.replicationFactor})`);
    if (isDryRun && !request.validateOnly) return;
    const inOrder = topic.storedPartitions.flatMap((index) => partitions.get(index) ?? []);
    const records = { tiered: kind === 'tiered', compacted: kind === 'compacted', partitions: inOrder };
    report.add({
      case: 'restoredTopic',
      value: { name: `topics/${name}`, partitionCount, replicationFactor, ...records },
    });
  }

  #progress(partitionCount: number): void {
    this.#doneCount += partitionCount;
    const step = this.pass.isDryRun ? 'Checking partitions' : 'Restoring partitions';
    this.pass.report.progress(step, this.#doneCount, this.#totalCount);
  }
}
