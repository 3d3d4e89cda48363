import type { PartitionLog } from '@milena/log-store';
import { isReadOnlyMirror, OFFSETS_TOPIC, type MetadataImage, type MirrorTopic } from '@milena/metadata';
import { topicPartitionName, type TopicPartition, type Uuid } from '@milena/model';
import { configured } from '../../configured';
import type { BrokerNode } from '../../nodes/broker-node';
import type { World } from '../../world';
import { batchAt, batchText, chainFrom, outcomesOf } from '../batch-chain';
import { checkCompactedReplicasMatch, checkReplicasMatch } from '../partition-replicas';
import type { ReferenceMetadata } from '../reference-metadata';
import { ChangedLogs } from './changed-logs';
import { MIRROR } from './invariants';
import { MirrorHistory } from './mirror-history';
import { SourceHistory, type SourceBatch } from './source-history';
import { StoredOffsets } from './stored-offsets';

/** What the checkers see of a cluster. */
export interface WatchedCluster {
  readonly brokers: readonly BrokerNode[];
  readonly truth: ReferenceMetadata;
}

/** The partitions of a topic of the source, which may have been deleted since. */
interface SourceTopic {
  readonly hasRetention: boolean;
  readonly partitions: SourceHistory[];
}

/** Follows the metadata and the logs of both clusters, and checks all mirror topics. */
export class MirrorCheckers {
  readonly sourceLogs: ChangedLogs;
  readonly mirrorLogs: ChangedLogs;
  readonly sourceOffsets = new StoredOffsets();
  /** Whether the operator has sent a request to truncate the stopped partitions. */
  isTruncationRequested = false;
  readonly #sources = new Map<Uuid, SourceTopic>();
  readonly #mirrors = new Map<Uuid, MirrorHistory[]>();
  readonly #deletedMirrors = new Map<Uuid, readonly MirrorHistory[]>();
  /** By the id of a topic that is promoting: what each partition of its source had committed at the request. */
  readonly #promised = new Map<Uuid, readonly (SourceBatch | undefined)[]>();
  #image: MetadataImage;

  constructor(
    private readonly world: World,
    private readonly source: WatchedCluster,
    private readonly mirror: WatchedCluster,
  ) {
    this.#image = mirror.truth.image;
    const ofSource = ({ topicId = '', topicPartition }: PartitionLog) =>
      topicPartition.topic === OFFSETS_TOPIC
        ? this.sourceOffsets
        : this.#sources.get(topicId)?.partitions[topicPartition.partition];
    const ofMirror = ({ topicId = '', topicPartition }: PartitionLog) =>
      this.#mirrors.get(topicId)?.[topicPartition.partition];
    this.sourceLogs = new ChangedLogs({ world, brokers: source.brokers, historyOf: ofSource });
    this.mirrorLogs = new ChangedLogs({ world, brokers: mirror.brokers, historyOf: ofMirror });
    source.truth.watch((_, after) => this.#sourceChanged(after));
    mirror.truth.watch((_, after) => this.#mirrorChanged(after));
  }

  /** Call it after each event. */
  check(): void {
    this.sourceLogs.check();
    this.mirrorLogs.check();
  }

  /** Returns the history of a partition of the source topic that now has the name. */
  sourceOf({ topic, partition }: TopicPartition): SourceHistory | undefined {
    return this.#sources.get(this.source.truth.image.topicByName(topic)?.id ?? '')?.partitions[partition];
  }

  /** Returns the history of a partition of the mirror topic that now has the name. */
  mirrorOf({ topic, partition }: TopicPartition): MirrorHistory | undefined {
    return this.#mirrors.get(this.#image.topicByName(topic)?.id ?? '')?.[partition];
  }

  /**
   * Checks P4 and P6 on the files of the mirror's replicas. A broker that has missed the re-creation of a topic still has
   * the partitions of the former one, so replicas are compared by topic id.
   */
  checkReplicas(): void {
    const { world, mirror } = this;
    for (const [topicId, histories] of [...this.#mirrors, ...this.#deletedMirrors]) {
      for (const { partition, source } of histories.map(({ options }) => options)) {
        const brokers = mirror.brokers.filter((broker) => broker.replica(partition)?.topicId === topicId);
        if (source.isCompacted) checkCompactedReplicasMatch(world, brokers, [partition]);
        else checkReplicasMatch(world, brokers, [partition]);
      }
    }
  }

  /** Checks MR7 for topics that were promoted while their source never paused: they have its last effective batch. */
  checkComplete(topicIds: Iterable<Uuid>): void {
    for (const history of [...topicIds].flatMap((id) => this.#mirrors.get(id) ?? [])) {
      const last = history.options.source.lastEffectiveBatch();
      if (last !== undefined && !hasBatch(history, last))
        history.report(MIRROR.promotion, `the topic was promoted before ${batchText(last)}, while the source was busy`);
    }
  }

  #sourceChanged(image: MetadataImage): void {
    for (const { id, name, partitionCount } of image.topics()) {
      if (name.startsWith('__')) continue;
      const hasRetention = configured(image, name, 'retention.ms') !== undefined;
      const topic = this.#sources.get(id) ?? { hasRetention, partitions: [] };
      this.#sources.set(id, topic);
      const isCompacted = configured(image, name, 'cleanup.policy') === 'compact';
      while (topic.partitions.length < partitionCount) topic.partitions.push(new SourceHistory(isCompacted));
    }
  }

  #mirrorChanged(after: MetadataImage): void {
    const before = this.#image;
    this.#image = after;
    for (const [topicId, histories] of this.#mirrors) {
      if (after.topicById(topicId) !== undefined) continue;
      this.#mirrors.delete(topicId);
      this.#deletedMirrors.set(topicId, histories);
    }
    for (const topic of after.mirrorTopics.values()) {
      const { topicId, firstWritableEpoch = Infinity } = topic;
      const histories = this.#track(topic);
      const follows = after.mirrorLink(topic.linkId)?.settings.followsTruncation === true;
      histories.forEach((history, index) => {
        const [earlier, now] = [before, after].map((image) => image.mirrorPartition(topicId, index));
        const mayTruncate = follows || (this.isTruncationRequested && earlier?.stop !== undefined);
        history.firstWritableEpoch = firstWritableEpoch;
        if (now !== undefined && now !== earlier) history.recorded(now, mayTruncate);
      });
      const was = before.mirrorTopic(topicId);
      if (topic.state !== was?.state || topic.promotion?.id !== was.promotion?.id) this.#entered(topic, histories);
      if (was !== undefined && !isReadOnlyMirror(was) && firstWritableEpoch !== was.firstWritableEpoch)
        histories[0]?.report(MIRROR.writes, `the cutover was repeated or undone in the state ${topic.state}`);
    }
  }

  /** Returns the histories of a topic's partitions, and creates those that are new. */
  #track({ topicId, sourceTopicId, linkId }: MirrorTopic): readonly MirrorHistory[] {
    const { world } = this;
    const histories = this.#mirrors.get(topicId) ?? [];
    this.#mirrors.set(topicId, histories);
    const { name: topic = '', partitionCount = 0 } = this.#image.topicById(topicId) ?? {};
    const { hasRetention = false, partitions = [] } = this.#sources.get(sourceTopicId) ?? {};
    if (histories.length > 0 && histories.length < partitionCount) world.mark('a mirror topic got a new partition');
    for (let partition = histories.length; partition < partitionCount; partition += 1) {
      const name = topicPartitionName({ topic, partition });
      const source = partitions[partition];
      if (source === undefined) return world.violated(MIRROR.batches, `the source never had ${name} with that id`);
      const isCompactedLocally =
        source.isCompacted && this.#image.mirrorLink(linkId)?.settings.compactsMirrors === true;
      histories.push(
        new MirrorHistory({ world, partition: { topic, partition }, source, hasRetention, isCompactedLocally }),
      );
    }
    return histories;
  }

  #entered({ topicId, sourceTopicId, state, failure }: MirrorTopic, histories: readonly MirrorHistory[]): void {
    if (state === 'failed') {
      this.world.mark('a mirror topic failed');
      if (this.source.truth.image.topicById(sourceTopicId) !== undefined)
        histories[0]?.report(MIRROR.reports, `the topic failed although its source exists: ${failure}`);
    } else if (state === 'promoting') {
      const partitions = this.#sources.get(sourceTopicId)?.partitions ?? [];
      this.#promised.set(
        topicId,
        partitions.map(({ committed }) => committed),
      );
    } else if (state === 'promoted') this.#checkPromotion(topicId, histories);
  }

  #checkPromotion(topicId: Uuid, histories: readonly MirrorHistory[]): void {
    for (const [index, promised] of (this.#promised.get(topicId) ?? []).entries()) {
      const history = histories[index];
      if (history === undefined) return histories[0]?.report(MIRROR.promotion, `partition ${index} is missing`);
      if (promised !== undefined && !hasBatch(history, promised))
        history.report(MIRROR.promotion, `${batchText(promised)} was committed before the request, but is missing`);
      const end = this.#image.mirrorPartition(topicId, index)?.cutover?.sourceEndOffset ?? -1;
      if (end < 0 || end > history.highWatermarkMax)
        history.report(MIRROR.promotion, `the cutover is at ${end}, but the mirror ends at ${history.end}`);
      const outcomes = outcomesOf(chainFrom(batchAt(history.committed, end - 1), history.deletedEnd));
      const [open] = [...outcomes].find(([, outcome]) => outcome === undefined) ?? [];
      if (open !== undefined) history.report(MIRROR.promotion, `the transaction of ${batchText(open)} is open`);
    }
  }
}

/** Whether a mirror has committed a batch of its source, unless the source has lost or deleted that. */
function hasBatch(history: MirrorHistory, batch: SourceBatch): boolean {
  const { source } = history.options;
  const { baseOffset, nextOffset } = batch.header;
  if (nextOffset <= source.logStartMax || source.isLost(batch)) return true;
  const last = chainFrom(history.committed, 0).findLast(({ original }) => original !== undefined);
  return batchAt(last?.original, baseOffset) === batch;
}
