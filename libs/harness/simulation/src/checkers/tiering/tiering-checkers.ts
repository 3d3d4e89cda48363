import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import { topicPartitionName, type TopicPartition, type Uuid } from '@milena/model';
import { parseObjectKey, TOPICS_PREFIX } from '@milena/remote-log';
import { configured } from '../../configured';
import type { BrokerNode } from '../../nodes/broker-node';
import type { World } from '../../world';
import type { ReferenceMetadata } from '../reference-metadata';
import { CommittedRemoteLog, type TieredPartition } from './committed-remote-log';
import { PartitionHistory } from './partition-history';
import { checkRestorable } from './restorable-logs';
import { RetentionRules } from './retention-rules';
import type { StoredObjects } from './stored-objects';
import { TieredReplicas } from './tiered-replicas';

/** Options of `TieringCheckers`. */
export interface TieringCheckersOptions {
  readonly world: World;
  readonly brokers: readonly BrokerNode[];
  readonly truth: ReferenceMetadata;
  readonly objects: StoredObjects;
}

/** Follows the committed metadata, the brokers' logs and the store, and checks all tiered partitions. */
export class TieringCheckers {
  readonly replicas: TieredReplicas;
  /** By topic id, then by partition index. */
  readonly #topics = new Map<Uuid, TieredPartition[]>();
  /** The remote logs whose tiering has ever been turned off, each with its `lowestLocalStart`. */
  readonly #turnedOff = new Map<CommittedRemoteLog, number>();
  #image: MetadataImage;
  /** The metadata at the last `checkRestore`, which stands for the last backup. */
  #backup: MetadataImage | undefined;
  #objectCount = 0;

  constructor(private readonly options: TieringCheckersOptions) {
    const { world, brokers, truth } = options;
    this.#image = truth.image;
    const historyOf = (topicId: Uuid, partition: number) => this.#topics.get(topicId)?.[partition]?.remote.history;
    this.replicas = new TieredReplicas({ world, brokers, historyOf });
    truth.watch((records, after) => this.#committed(records, after));
  }

  get partitions(): readonly TieredPartition[] {
    return [...this.#topics.values()].flat();
  }

  /** Returns the history of a partition of a topic that is never deleted. */
  historyOf({ topic, partition }: TopicPartition): PartitionHistory {
    const found = this.#topics.get(this.#image.topicByName(topic)?.id ?? '')?.[partition];
    if (found === undefined) throw new Error(`${topic}-${partition} is not tiered`);
    return found.remote.history;
  }

  /** Returns the lowest offset that a replica may have had on its disk since tiering was last turned off. */
  lowestLocalStart(remote: CommittedRemoteLog): number {
    return this.#turnedOff.get(remote) ?? Infinity;
  }

  /** Call it after each event. */
  check(): void {
    this.replicas.check();
    if (this.#turnedOff.size > 0) this.#releaseTurnedOff();
    const { count } = this.options.objects;
    if (count < this.#objectCount) this.checkObjects();
    this.#objectCount = count;
  }

  /** Checks TS2 for all partitions. */
  checkObjects(): void {
    for (const { remote } of this.partitions) remote.checkObjects();
  }

  /** Begins to check TS9 for all partitions, on a copy of the store as it is now. */
  checkRestore(): void {
    const { world, objects } = this.options;
    for (const tiered of this.partitions) {
      void checkRestorable(world, objects, tiered, this.#backup?.remoteLog(tiered.topicId, tiered.partition));
    }
    this.#backup = this.#image;
  }

  /** Returns the keys of the objects of topics that no committed state refers to, apart from the earlier manifests. */
  unreferencedKeys(): readonly string[] {
    const referenced = new Set(this.partitions.flatMap(({ remote }) => [...remote.referenced()].map(([key]) => key)));
    const keys = this.options.objects.keys().filter((key) => key.startsWith(TOPICS_PREFIX) && !referenced.has(key));
    const earlier = new Set(this.partitions.flatMap(({ remote }) => remote.earlierManifests(keys)));
    return keys.filter((key) => !earlier.has(key));
  }

  #committed(records: readonly MetadataRecord[], after: MetadataImage): void {
    const before = this.#image;
    this.#image = after;
    for (const record of records) {
      if (record.type === 'PartitionRecord') this.#created(record.topicId, record.partitionId);
      else if (record.type === 'RemoveTopicRecord') this.#deleted(record.topicId);
    }
    for (const { topicId, topic, partition, remote } of this.partitions) {
      const state = after.partition(topicId, partition);
      if (state === undefined) continue;
      const { leaderEpoch, leader, leaderRecoveryState } = state;
      const was = before.partition(topicId, partition);
      if (leaderEpoch !== was?.leaderEpoch) {
        remote.history.elected(leaderEpoch, leader !== was?.leader && leaderRecoveryState === 'RECOVERING');
      }
      const isTiered = isEnabled(after, topic);
      const remoteLog = after.remoteLog(topicId, partition);
      if (remoteLog !== undefined && remoteLog !== before.remoteLog(topicId, partition)) {
        remote.committed(remoteLog, { leaderEpoch, isTiered });
      }
      if (!isTiered && isEnabled(before, topic)) this.#turnedOff.set(remote, Infinity);
      // A replica that is removed before the leader has heard from it may have had all records.
      const unreported = before.remoteLog(topicId, partition)?.localStarts?.unreported ?? was?.replicas ?? [];
      if (!isTiered && unreported.some((id) => !state.replicas.includes(id))) this.#turnedOff.set(remote, 0);
    }
  }

  /** While a leader knows that tiering is off, it may drop the remote records that no in-sync replica has on its disk. */
  #releaseTurnedOff(): void {
    for (const { topicId, topic, partition, remote } of this.partitions) {
      if (!this.#turnedOff.has(remote) || remote.segments.length === 0) continue;
      const ranges = this.replicas.localRanges(
        remote.history,
        this.options.brokers.map(({ nodeId }) => nodeId),
      );
      const starts = ranges.flatMap(({ localStart, end }) => (end >= remote.history.remoteEnd ? localStart : []));
      this.#turnedOff.set(remote, Math.min(this.lowestLocalStart(remote), ...starts));
      const { leader, isr = [] } = this.#image.partition(topicId, partition) ?? {};
      const image = this.options.brokers.find(({ nodeId }) => nodeId === leader)?.image();
      if (image?.topicById(topicId) === undefined || isEnabled(image, topic)) continue;
      remote.release(this.replicas.localRanges(remote.history, isr));
    }
  }

  #created(topicId: Uuid, partition: number): void {
    const { world, brokers, objects } = this.options;
    const topic = this.#image.topicById(topicId)?.name;
    if (topic === undefined || !isEnabled(this.#image, topic)) return;
    const limit = (key: string): number => Number(configured(this.#image, topic, key) ?? Infinity);
    const retention = new RetentionRules({
      retentionMs: limit('retention.ms'),
      retentionBytes: limit('retention.bytes'),
      latestWallMs: () => Math.max(...brokers.map(({ machine }) => machine.latestWallMs)),
      nowMs: () => world.time.nowMs(),
    });
    const history = new PartitionHistory(world, topicPartitionName({ topic, partition }), retention);
    const remote = new CommittedRemoteLog({ world, partition: { topicId, partition }, history, objects });
    const partitions = this.#topics.get(topicId) ?? [];
    partitions[partition] = { topicId, topic, partition, remote };
    this.#topics.set(topicId, partitions);
  }

  #deleted(topicId: Uuid): void {
    const { world, objects } = this.options;
    this.#topics.delete(topicId);
    if (objects.keys().some((key) => parseObjectKey(key)?.topicId === topicId)) {
      world.mark('a topic with objects was deleted');
    }
  }
}

/** Whether a topic has `remote.storage.enable=true`. */
export function isEnabled(image: MetadataImage, topic: string): boolean {
  return configured(image, topic, 'remote.storage.enable') === 'true';
}
