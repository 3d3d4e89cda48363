import { invariant, unreachable, type Offset, type Steps, type Uuid } from '@milena/model';
import { balancingAfter, type BalancingImage } from './balancing/balancing-image';
import { ClientsDelta, type ClientRecord } from './clients-delta';
import type { ConfigResource } from './config-resource';
import { imageChanges, type ImageChanges } from './image-changes';
import { emptyImage, MetadataImage, type OpenTransaction, type Provenance } from './metadata-image';
import type { MetadataRecord } from './metadata-record';
import { NodesDelta } from './nodes-delta';
import { SettingsDelta } from './settings-delta';
import { TopicsDelta } from './topics-delta';
import type { ZnodeEvent } from './znodes/stored-znode';
import { ZnodesDelta } from './znodes/znodes-delta';

/** Maximum number of records in a metadata transaction, including its markers. Writers must stay within it. */
export const TRANSACTION_RECORDS_MAX = 1_000_000;

/**
 * Replays records on top of an image to build the next image, and tracks what changed. Usage: `createDelta(image)`,
 * `replay` each record in log order, then `apply()` once. A record that is inconsistent with the image (an unknown
 * topic, a stale broker epoch) means a corrupt log or a bug, and throws InvariantViolation.
 *
 * If a transaction (KIP-868) is still open, the resulting image has an `openTransaction`. Only controllers use such
 * images, because they decide on top of their own unfinished records; other nodes use a TransactionBuffer.
 */
export class MetadataDelta {
  /** The image that the changes are relative to. */
  readonly base: MetadataImage;
  #provenance: Provenance;
  #nodes: NodesDelta;
  #topics: TopicsDelta;
  #settings: SettingsDelta;
  #clients: ClientsDelta;
  #znodes: ZnodesDelta;
  #balancing: BalancingImage;
  #transaction: OpenTransaction | undefined;
  /** True if the content is not derived from `base`, so that changes must be found by comparing the images. */
  #compares: boolean;
  #applied: MetadataImage | undefined;
  #compared: ImageChanges | undefined;

  /** Use `createDelta` or `createSnapshotDelta`. `snapshot` is the position of the last record in the snapshot. */
  constructor(base: MetadataImage, snapshot?: Provenance) {
    this.base = base;
    const contents = (snapshot === undefined ? base : emptyImage).contents();
    this.#compares = snapshot !== undefined;
    this.#provenance = snapshot ?? contents.provenance;
    this.#nodes = new NodesDelta(contents);
    this.#topics = new TopicsDelta(contents.topics, { tracks: !this.#compares });
    this.#settings = new SettingsDelta(contents);
    this.#clients = new ClientsDelta(contents);
    this.#znodes = new ZnodesDelta(contents.znodes);
    this.#balancing = contents.balancing;
    this.#transaction = contents.openTransaction;
  }

  /** Ids of brokers registered, changed or removed. */
  get changedBrokers(): ReadonlySet<number> {
    return this.#comparison()?.brokers ?? this.#nodes.changedBrokers;
  }

  /** Ids of controllers registered or removed. */
  get changedControllers(): ReadonlySet<number> {
    return this.#comparison()?.controllers ?? this.#nodes.changedControllers;
  }

  /** Topics that were created or changed and still exist, each with the indexes of its changed partitions. */
  get changedTopics(): ReadonlyMap<Uuid, ReadonlySet<number>> {
    return this.#comparison()?.topics ?? this.#topics.changed;
  }

  /** The topics of the base image that were deleted: their names by id. */
  get deletedTopics(): ReadonlyMap<Uuid, string> {
    return this.#comparison()?.deletedTopics ?? this.#topics.deleted;
  }

  /** Resources whose configuration changed. Those of deleted topics are not listed. */
  get changedConfigs(): readonly ConfigResource[] {
    return this.#comparison()?.configs ?? [...this.#settings.changedConfigs.values()];
  }

  get featuresChanged(): boolean {
    return this.#comparison()?.features ?? this.#settings.featuresChanged;
  }

  /** Whether client quotas, SCRAM credentials or ACLs changed. */
  get clientsChanged(): boolean {
    return this.#comparison()?.clients ?? this.#clients.records.length > 0;
  }

  /** The replayed records of client quotas, SCRAM credentials and ACLs, in order. */
  get clientRecords(): readonly ClientRecord[] {
    return this.#clients.records;
  }

  /** Whether a broker's mode or the balance changed. */
  get balancingChanged(): boolean {
    return this.#comparison()?.balancing ?? this.#balancing !== this.base.contents().balancing;
  }

  /** Whether the state of the migration from ZooKeeper changed. */
  get zkMigrationChanged(): boolean {
    return this.#comparison()?.zkMigration ?? this.#settings.zkMigrationChanged;
  }

  /** The changes to znodes, in order. */
  get znodeEvents(): readonly ZnodeEvent[] {
    return this.#comparison()?.znodes ?? this.#znodes.events;
  }

  /** Whether only the offset changed. */
  get isEmpty(): boolean {
    const sets = [this.changedBrokers, this.changedControllers, this.changedTopics, this.deletedTopics];
    const lists = [this.changedConfigs, this.znodeEvents];
    const isAnySet = this.featuresChanged || this.clientsChanged || this.balancingChanged || this.zkMigrationChanged;
    return sets.every(({ size }) => size === 0) && lists.every(({ length }) => length === 0) && !isAnySet;
  }

  /**
   * Does most of the work of replaying a batch ahead and in steps, if it changes many znodes. A multi or the end of a
   * session is one record however large, and must take effect at once. The offsets need not be known yet. The next
   * replay of these very records on the same znodes, by this delta or another, then takes little time.
   */
  prepare(records: readonly MetadataRecord[]): Steps {
    return this.#znodes.prepare(records);
  }

  /** Replays the record at `offset`, which was written in leader epoch `epoch`. */
  replay(record: MetadataRecord, offset: Offset, epoch: number): void {
    invariant(offset > this.#provenance.offset, 'records must be replayed in order', {
      offset,
      after: this.#provenance.offset,
    });
    this.#change(record, offset);
    this.#provenance = { offset, epoch };
  }

  /** Replays a record of the snapshot that this delta was created for. Its offset in the snapshot is irrelevant. */
  load(record: MetadataRecord): void {
    this.#change(record, this.#provenance.offset);
    if (record.type === 'ProducerIdsRecord' && record.deletedTopics === undefined) this.#settings.forgetDeletedTopics();
  }

  /** Builds the new image. The change lists stay readable, but no more records may be replayed. */
  apply(): MetadataImage {
    const image = new MetadataImage({
      ...this.#nodes.apply(),
      topics: this.#topics.apply(),
      ...this.#settings.apply(),
      ...this.#clients.apply(),
      znodes: this.#znodes.apply(),
      balancing: this.#balancing,
      provenance: this.#provenance,
      openTransaction: this.#transaction,
    });
    this.#applied = image;
    return image;
  }

  #change(record: MetadataRecord, offset: Offset): void {
    switch (record.type) {
      case 'RegisterBrokerRecord':
        return this.#nodes.registerBroker(record, offset);
      case 'UnregisterBrokerRecord':
        return this.#nodes.unregisterBroker(record);
      case 'FenceBrokerRecord':
        return this.#nodes.changeBroker({ ...record, type: 'BrokerRegistrationChangeRecord', fenced: true });
      case 'UnfenceBrokerRecord':
        return this.#nodes.changeBroker({ ...record, type: 'BrokerRegistrationChangeRecord', fenced: false });
      case 'BrokerRegistrationChangeRecord':
        return this.#nodes.changeBroker(record);
      case 'RegisterControllerRecord':
        return this.#nodes.registerController(record);
      case 'UnregisterControllerRecord':
        return this.#nodes.unregisterController(record.controllerId);
      case 'TopicRecord':
        return this.#topics.createTopic(record);
      case 'PartitionRecord':
        return this.#topics.createPartition(record);
      case 'PartitionChangeRecord':
        return this.#topics.changePartition(record);
      case 'ClearElrRecord':
        return this.#topics.clearElr(record.topicName);
      case 'RemoveTopicRecord':
        return this.#settings.removeTopic(this.#topics.removeTopic(record.topicId));
      case 'ConfigRecord':
        return this.#settings.changeConfig(record);
      case 'FeatureLevelRecord':
        return this.#settings.changeFeature(record);
      case 'ZkMigrationStateRecord':
        return this.#settings.changeZkMigration(record);
      case 'ClientQuotaRecord':
        return this.#clients.changeQuota(record);
      case 'AccessControlEntryRecord':
      case 'RemoveAccessControlEntryRecord':
        return this.#clients.changeAcl(record);
      case 'UserScramCredentialRecord':
        return this.#clients.setCredential(record);
      case 'RemoveUserScramCredentialRecord':
        return this.#clients.removeCredential(record);
      case 'ProducerIdsRecord':
        return this.#settings.changeProducerIds(record);
      case 'ZookeeperSessionRecord':
        return this.#znodes.attachSession(record, offset);
      case 'EndZookeeperSessionRecord':
      case 'ZnodeTransactionRecord':
        return this.#znodes.change(record, offset);
      case 'ZnodeRecord':
        return this.#znodes.load(record);
      case 'BrokerModeRecord':
      case 'BalanceRecord':
      case 'BalanceMoveRecord':
        this.#balancing = balancingAfter(this.#balancing, record);
        return;
      case 'NoOpRecord':
        return;
      case 'BeginTransactionRecord':
        return this.#begin(record.name, offset);
      case 'EndTransactionRecord':
        return this.#end();
      case 'AbortTransactionRecord':
        return this.#abort();
      default:
        return unreachable(record);
    }
  }

  #begin(name: string, offset: Offset): void {
    invariant(this.#transaction === undefined, 'metadata transactions must not be nested', {
      name,
      open: this.#transaction?.name,
    });
    invariant(!this.#compares && this.isEmpty, 'a metadata transaction must begin at the start of a batch', {
      name,
      offset,
    });
    this.#transaction = { name, offset, before: this.base };
  }

  #open(): OpenTransaction {
    invariant(this.#transaction !== undefined, 'a metadata transaction must be open when it is ended or aborted', {});
    return this.#transaction;
  }

  #end(): void {
    this.#open();
    this.#transaction = undefined;
  }

  /** Restores the contents from before the transaction. The changes must then be found by comparing images. */
  #abort(): void {
    const contents = this.#open().before.contents();
    this.#nodes = new NodesDelta(contents);
    this.#topics = new TopicsDelta(contents.topics, { tracks: false });
    this.#settings = new SettingsDelta(contents);
    this.#clients = new ClientsDelta(contents);
    this.#znodes = new ZnodesDelta(contents.znodes);
    this.#balancing = contents.balancing;
    this.#transaction = undefined;
    this.#compares = true;
  }

  #comparison(): ImageChanges | undefined {
    if (!this.#compares) return undefined;
    invariant(
      this.#applied !== undefined,
      'a delta with a snapshot or an abort must be applied before its changes are read',
      {},
    );
    this.#compared ??= imageChanges(this.base, this.#applied);
    return this.#compared;
  }
}

/** Starts a delta on top of `image`. */
export function createDelta(image: MetadataImage): MetadataDelta {
  return new MetadataDelta(image);
}

/**
 * Starts a delta into which a complete snapshot is loaded with `load`. The new image contains only the snapshot; after
 * `apply`, the change lists describe the differences from `base`. `last` is the position of the last record in the
 * snapshot: the snapshot id's offset minus one, and its epoch.
 */
export function createSnapshotDelta(base: MetadataImage, last: Provenance): MetadataDelta {
  return new MetadataDelta(base, last);
}
