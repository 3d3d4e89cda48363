import type { Map } from 'immutable';
import { NO_EPOCH, NO_OFFSET, type Offset, type ProducerId, type RemoteLogState, type Uuid } from '@milena/model';
import type { Balance, BalanceMove } from './balancing/balance';
import type { BrokerModeState } from './balancing/broker-mode';
import type { BrokerRegistration } from './broker-registration';
import { quotaEntityKey, type ClientQuota, type QuotaEntity } from './client-quotas';
import type { ControllerRegistration } from './controller-registration';
import { configResourceKey, type ConfigResource } from './config-resource';
import type { DeletedTopics } from './deleted-topics';
import type { MetadataRecord } from './metadata-record';
import type { ZkMigration } from './migration/zk-migration';
import type { MirrorLink } from './mirror/mirror-link';
import type { MirrorPartition, MirrorTopic } from './mirror/mirror-topic';
import type { PartitionState } from './partition-state';
import type { Acl } from './acls/acl';
import { BALANCING_PARTS, type BalancingParts } from './records/balancing-record-types';
import { CLIENT_PARTS, type ClientParts } from './records/client-record-types';
import { CONFIG_PARTS, type ConfigParts } from './records/config-record-types';
import { FEATURE_PARTS, type FeatureParts } from './records/feature-record-types';
import { MIGRATION_PARTS, type MigrationParts } from './records/migration-record-types';
import { MIRROR_PARTS, type MirrorParts } from './records/mirror-record-types';
import { MIRRORED_CLIENT_PARTS, type MirroredClientParts } from './records/mirrored-client-record-types';
import { NODE_PARTS, type NodeParts } from './records/node-record-types';
import { PRODUCER_PARTS, type ProducerParts } from './records/producer-record-types';
import type { PartTable } from './records/record-type';
import { REMOTE_LOG_PARTS, type RemoteLogParts, type RemoteStorageState } from './records/remote-log-record-types';
import { RESTORE_PARTS, type RestoreParts, type RestoreState } from './records/restore-record-types';
import { TOPIC_PARTS, type TopicParts } from './records/topic-record-types';
import { ZNODE_PARTS, type ZnodeParts } from './records/znode-record-types';
import { SCRAM_SECRET_KEY, scramCredentialKey, type ScramCredential } from './scram-credential';
import type { TopicImage } from './topic-image';
import type { ZnodesImage } from './znodes/znodes-image';
import type { HostedPartition, PartitionRole } from './topics-image';

/** The position in the metadata log up to which an image has replayed, like Kafka's MetadataProvenance. */
export interface Provenance {
  /** Offset of the last record contained; NO_OFFSET for the empty image. */
  readonly offset: Offset;
  /** Leader epoch of the last record contained. */
  readonly epoch: number;
}

/** A metadata transaction that was begun and neither ended nor aborted (KIP-868). */
export interface OpenTransaction {
  /** Human-readable purpose of the transaction. */
  readonly name: string;
  /** Offset of the BeginTransactionRecord. */
  readonly offset: Offset;
  /** The image from before the transaction began. */
  readonly before: MetadataImage;
}

/** Configuration of one resource: only the keys that were set. */
export type ResourceConfig = ReadonlyMap<string, string>;

/** All state that metadata records build. Each field is an immutable value, which a replay replaces. */
export type ImageParts = FeatureParts &
  MigrationParts &
  NodeParts &
  TopicParts &
  ConfigParts &
  ClientParts &
  ZnodeParts &
  BalancingParts &
  RemoteLogParts &
  RestoreParts &
  MirrorParts &
  MirroredClientParts &
  ProducerParts;

/** The empty value and the snapshot records of every part of an image, in the order of a snapshot. */
export const IMAGE_PARTS: PartTable<ImageParts, MetadataRecord> = {
  ...FEATURE_PARTS,
  ...MIGRATION_PARTS,
  ...NODE_PARTS,
  ...TOPIC_PARTS,
  ...CONFIG_PARTS,
  ...CLIENT_PARTS,
  ...ZNODE_PARTS,
  ...BALANCING_PARTS,
  ...REMOTE_LOG_PARTS,
  ...RESTORE_PARTS,
  ...MIRROR_PARTS,
  ...MIRRORED_CLIENT_PARTS,
  ...PRODUCER_PARTS,
};

export const PART_NAMES = Object.keys(IMAGE_PARTS) as readonly (keyof ImageParts)[];

/** The values behind an image. For use by MetadataImage and MetadataDelta only. */
export interface ImageContents extends Readonly<ImageParts> {
  readonly provenance: Provenance;
  readonly openTransaction: OpenTransaction | undefined;
}

const NO_CONFIG: ResourceConfig = new globalThis.Map<string, string>();

/**
 * All metadata of the cluster as of one offset of the metadata log. Immutable and cheap to keep: images share what did
 * not change. Collections iterate in an order that depends only on the records replayed.
 */
export class MetadataImage {
  readonly #contents: ImageContents;
  #sortedBrokers: readonly BrokerRegistration[] | undefined;

  /** For use by `emptyImage` and MetadataDelta only. */
  constructor(contents: ImageContents) {
    this.#contents = contents;
  }

  get provenance(): Provenance {
    return this.#contents.provenance;
  }

  /** The first id of the next producer id block. */
  get nextProducerId(): ProducerId {
    return this.#contents.producers.nextProducerId;
  }

  /** The names under which producers may have written to a topic that has been deleted. */
  get deletedTopics(): DeletedTopics {
    return this.#contents.producers.deletedTopics;
  }

  /** The state of the migration from ZooKeeper to KRaft (KIP-866). */
  get zkMigration(): ZkMigration {
    return this.#contents.zkMigration;
  }

  /** The znodes and sessions of ZooKeeper clients. */
  get znodes(): ZnodesImage {
    return this.#contents.znodes;
  }

  /** Registration of a broker, fenced or not. */
  broker(id: number): BrokerRegistration | undefined {
    return this.#contents.brokers.get(id);
  }

  /** All broker registrations, sorted by id. */
  brokers(): readonly BrokerRegistration[] {
    this.#sortedBrokers ??= [...this.#contents.brokers.values()].sort((left, right) => left.id - right.id);
    return this.#sortedBrokers;
  }

  /** The mode of a broker id, whether or not it is registered; undefined for a normal broker. */
  brokerMode(id: number): BrokerModeState | undefined {
    return this.#contents.brokerModes.get(id);
  }

  /** The modes of all broker ids that have one, sorted by id. */
  brokerModes(): readonly BrokerModeState[] {
    return [...this.#contents.brokerModes.values()].sort((left, right) => left.brokerId - right.brokerId);
  }

  /** The balance in progress, or else the last one; undefined if there has never been one. */
  get balance(): Balance | undefined {
    return this.#contents.balance;
  }

  /** The moves of the balance that have not started, by `moveKey`, in no particular order. */
  get pendingMoves(): Map<string, BalanceMove> {
    return this.#contents.moves.pending;
  }

  /** The moves of the balance that are in flight, by `moveKey`. */
  get startedMoves(): Map<string, BalanceMove> {
    return this.#contents.moves.started;
  }

  /** Registrations of controllers in order of id. */
  controllers(): readonly ControllerRegistration[] {
    return [...this.#contents.controllers.values()].sort((left, right) => left.id - right.id);
  }

  /** The open metadata transaction, whose records are in this image but may still be aborted. */
  get openTransaction(): OpenTransaction | undefined {
    return this.#contents.openTransaction;
  }

  /** The image that is safe to publish and snapshot: this one, or the one from before the open transaction. */
  get settled(): MetadataImage {
    return this.#contents.openTransaction?.before ?? this;
  }

  topicById(id: Uuid): TopicImage | undefined {
    return this.#contents.topics.byId(id);
  }

  topicByName(name: string): TopicImage | undefined {
    return this.#contents.topics.byName(name);
  }

  /** All topics, in unspecified order. */
  topics(): Iterable<TopicImage> {
    return this.#contents.topics.all();
  }

  get topicCount(): number {
    return this.#contents.topics.size;
  }

  get partitionCount(): number {
    return this.#contents.topics.contents.partitionCount;
  }

  partition(topicId: Uuid, index: number): PartitionState | undefined {
    return this.#contents.topics.byId(topicId)?.partition(index);
  }

  /**
   * The partitions for which a broker is a replica, an ISR member or the leader (NO_NODE as leader: offline
   * partitions). The iteration is lazy, so a caller can stop early or resume later; it always reads this image.
   */
  hostedPartitions(brokerId: number, role: PartitionRole = 'replica'): Iterable<HostedPartition> {
    return this.#contents.topics.hosted(brokerId, role);
  }

  /** The number of `hostedPartitions`. Constant time for the role `replica`; scans all partitions for other roles. */
  hostedPartitionCount(brokerId: number, role: PartitionRole = 'replica'): number {
    return this.#contents.topics.hostedCount(brokerId, role);
  }

  /**
   * The number of partitions not led by their preferred leader, including offline ones. Scans all, at a few ns each.
   */
  preferredReplicaImbalanceCount(): number {
    return this.#contents.topics.nonPreferredLeaderCount();
  }

  /** The committed state of a partition's remote log; undefined if the partition has never had one. */
  remoteLog(topicId: Uuid, index: number): RemoteLogState | undefined {
    return this.#contents.remoteLogs.get(topicId)?.get(index);
  }

  /** The remote logs of all partitions that have one, in unspecified order. */
  *remoteLogs(): Iterable<{ readonly topicId: Uuid; readonly partition: number; readonly state: RemoteLogState }> {
    for (const [topicId, ofTopic] of this.#contents.remoteLogs) {
      for (const [partition, state] of ofTopic) yield { topicId, partition, state };
    }
  }

  /** The cluster's claim to its prefix in the object store; undefined until a broker with tiered storage has started. */
  get remoteStorage(): RemoteStorageState | undefined {
    return this.#contents.remoteStorage;
  }

  /** The deleted topics that may still have objects in the object store: their names by id. */
  get remoteTombstones(): Map<Uuid, string> {
    return this.#contents.remoteTombstones;
  }

  /** The last definitions of the deleted topics by id, until a recovery point has them. */
  get deletedDefinitions(): RemoteLogParts['deletedDefinitions'] {
    return this.#contents.deletedDefinitions;
  }

  /** The restore from a backup that is in progress or complete; undefined if the cluster was not restored. */
  get restore(): RestoreState | undefined {
    return this.#contents.restore;
  }

  /** All mirror links by id, with their secrets. Stays the same object until a link changes. */
  get mirrorLinks(): Map<Uuid, MirrorLink> {
    return this.#contents.mirrorLinks;
  }

  mirrorLink(id: Uuid): MirrorLink | undefined {
    return this.#contents.mirrorLinks.get(id);
  }

  mirrorLinkByName(name: string): MirrorLink | undefined {
    return this.#contents.mirrorLinks.find((link) => link.name === name);
  }

  /** The mirror topics of all links by topic id, with former mirrors. Stays the same object until one changes. */
  get mirrorTopics(): Map<Uuid, MirrorTopic> {
    return this.#contents.mirrorTopics;
  }

  /** The topics of one link, with former mirrors, in unspecified order. Scans the topics of all links. */
  mirrorTopicsOf(linkId: Uuid): readonly MirrorTopic[] {
    return [...this.#contents.mirrorTopics.values()].filter((topic) => topic.linkId === linkId);
  }

  /** The mirror state of a topic; undefined if the topic has never been a mirror. */
  mirrorTopic(topicId: Uuid): MirrorTopic | undefined {
    return this.#contents.mirrorTopics.get(topicId);
  }

  /** The mirror state of a partition; undefined until it has something to record, such as a stop. */
  mirrorPartition(topicId: Uuid, index: number): MirrorPartition | undefined {
    return this.#contents.mirrorPartitions.get(topicId)?.get(index);
  }

  /** The partitions of a topic that have a `mirrorPartition`, by index, in unspecified order. */
  mirrorPartitions(topicId: Uuid): Iterable<readonly [index: number, state: MirrorPartition]> {
    return this.#contents.mirrorPartitions.get(topicId) ?? [];
  }

  /** The ACLs that links have created, and may delete, by `aclKey`. */
  get mirroredAcls(): MirroredClientParts['mirroredAcls'] {
    return this.#contents.mirroredAcls;
  }

  /** The client quotas that links have set, and may change, by `quotaKey`. */
  get mirroredQuotas(): MirroredClientParts['mirroredQuotas'] {
    return this.#contents.mirroredQuotas;
  }

  /** The dynamic configuration of a resource, without defaults; empty if nothing is set. */
  config(resource: ConfigResource): ResourceConfig {
    const entries = this.#contents.configs.get(configResourceKey(resource))?.entries;
    return entries === undefined ? NO_CONFIG : new globalThis.Map(entries);
  }

  /** The dynamic value of one key; undefined if it is not set on the resource itself. */
  configValue(resource: ConfigResource, name: string): string | undefined {
    return this.#contents.configs.get(configResourceKey(resource))?.entries.get(name);
  }

  /** Resources that have configuration. */
  *configuredResources(): Iterable<ConfigResource> {
    for (const { resource } of this.#contents.configs.values()) yield resource;
  }

  /** Finalized level of a feature; 0 when it was never set. */
  featureLevel(name: string): number {
    return this.#contents.features.get(name) ?? 0;
  }

  /** All finalized features with their levels, in order of name. */
  features(): readonly (readonly [name: string, level: number])[] {
    return [...this.#contents.features].sort(([left], [right]) => (left < right ? -1 : 1));
  }

  get hasClientQuotas(): boolean {
    return !this.#contents.clientQuotas.isEmpty();
  }

  /** Quotas of all entities that have any. */
  *clientQuotas(): Iterable<ClientQuota> {
    for (const { entity, limits } of this.#contents.clientQuotas.values()) {
      yield { entity, limits: new globalThis.Map(limits) };
    }
  }

  /** A quota value set on exactly this entity, ignoring defaults; undefined if there is none. */
  clientQuota(entity: QuotaEntity, key: string): number | undefined {
    return this.#contents.clientQuotas.get(quotaEntityKey(entity))?.limits.get(key);
  }

  *scramCredentials(): Iterable<ScramCredential> {
    for (const credential of this.#contents.scramCredentials.values())
      if (credential.user !== SCRAM_SECRET_KEY.user) yield credential;
  }

  scramCredential(wanted: Pick<ScramCredential, 'user' | 'mechanism'>): ScramCredential | undefined {
    if (wanted.user === SCRAM_SECRET_KEY.user) return undefined;
    return this.#contents.scramCredentials.get(scramCredentialKey(wanted));
  }

  /** Random bytes from which every node derives the same SCRAM salts for unknown users; undefined before the first user. */
  get scramSecret(): Buffer | undefined {
    return this.#contents.scramCredentials.get(scramCredentialKey(SCRAM_SECRET_KEY))?.serverKey;
  }

  /** An opaque key for caches: the same object for as long as no SCRAM credential changes. */
  get scramCacheKey(): object {
    return this.#contents.scramCredentials;
  }

  /** All ACLs by `aclKey`. Stays the same object until an ACL changes. */
  get acls(): Map<string, Acl> {
    return this.#contents.acls;
  }

  /** True if no metadata record has been replayed yet. */
  isEmpty(): boolean {
    return this.#contents.provenance.offset === NO_OFFSET;
  }

  /** The internal collections, for MetadataDelta. */
  contents(): ImageContents {
    return this.#contents;
  }
}

/** The image before the first record. */
export const emptyImage: MetadataImage = new MetadataImage({
  provenance: { offset: NO_OFFSET, epoch: NO_EPOCH },
  ...(Object.fromEntries(PART_NAMES.map((name) => [name, IMAGE_PARTS[name].empty])) as unknown as ImageParts),
  openTransaction: undefined,
});
