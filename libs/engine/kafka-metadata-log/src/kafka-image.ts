import { MalformedInput } from '@milena/bytes';
import type { Disk } from '@milena/platform';
import { decodeControlRecord, decodeRecords, type BatchView, type VoterEntry } from '@milena/record-batch';
import { readBatches, type KafkaLog } from './kafka-log';
import { KafkaNodes } from './kafka-nodes';
import { KafkaSettings } from './kafka-settings';
import { KafkaTopics } from './kafka-topics';
import { decodeKafkaRecord, type KafkaRecord } from './records/kafka-record';

type Marker = 'BeginTransactionRecord' | 'EndTransactionRecord' | 'AbortTransactionRecord';
type Change = Exclude<KafkaRecord, { readonly type: Marker }>;

/** Kafka's ZkMigrationState MIGRATION and PRE_MIGRATION, in which ZooKeeper still has a part in the metadata. */
const MIGRATING_STATES = [1, 2];

/** The metadata of a Kafka cluster at the end of one log. */
export class KafkaImage {
  readonly topics = new KafkaTopics();
  readonly settings = new KafkaSettings();
  readonly nodes = new KafkaNodes();
  readonly features = new Map<string, number>();
  /** The owner of each delegation token, by token id. */
  readonly tokens = new Map<string, string>();
  voters: readonly VoterEntry[] = [];
  nextProducerId = 0;
  #migrationState = 0;
  /** The records of the open metadata transaction (KIP-868), which take effect only at its end. */
  #transaction: Change[] | undefined;

  /** Replays the newest snapshot and the records after it. Throws MalformedInput for what it does not understand. */
  constructor(disk: Disk, { directory, snapshot, segments }: KafkaLog) {
    if (snapshot !== undefined) this.#loadSnapshot(disk, snapshot);
    for (const batch of readBatches(disk, segments)) this.#replayBatch(batch, snapshot?.end.offset ?? 0, directory);
    if (!this.features.has('metadata.version'))
      throw new MalformedInput(`${directory} has no metadata.version; Kafka 3.3 or later must have run on it`);
    if (MIGRATING_STATES.includes(this.#migrationState))
      throw new MalformedInput('the cluster is migrating from ZooKeeper; finalize or roll back that migration first');
  }

  get hasOpenTransaction(): boolean {
    return this.#transaction !== undefined;
  }

  #loadSnapshot(disk: Disk, { path, end }: NonNullable<KafkaLog['snapshot']>): void {
    let last: BatchView | undefined;
    for (last of readBatches(disk, [path])) {
      // The snapshot at offset 0 comes from formatting. The first leader writes its metadata records to the log.
      if (last.header.isControl || end.offset > 0) this.#replayBatch(last, 0, path);
    }
    const footer = last?.header.isControl === true ? decodeRecords(last.bytes).at(-1) : undefined;
    if (footer === undefined || decodeControlRecord(footer).type !== 'snapshot-footer')
      throw new MalformedInput(`snapshot ${path} is incomplete`);
  }

  #replayBatch({ header, bytes }: BatchView, fromOffset: number, source: string): void {
    if (header.nextOffset <= fromOffset) return;
    try {
      for (const record of decodeRecords(bytes)) {
        if (record.offset < fromOffset) continue;
        if (header.isControl) this.#replayControl(decodeControlRecord(record));
        else this.replay(decodeKafkaRecord(record.value));
      }
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      throw new MalformedInput(`${source}, batch at offset ${header.baseOffset}: ${error.message}`);
    }
  }

  #replayControl(record: ReturnType<typeof decodeControlRecord>): void {
    if (record.type === 'voters') this.voters = record.voters;
    if (record.type === 'kraft-version') this.#setFeature('kraft.version', record.kraftVersion);
  }

  /** Applies the next record of the log. */
  replay(record: KafkaRecord): void {
    const open = this.#transaction;
    if (record.type === 'BeginTransactionRecord') {
      if (open !== undefined) throw new MalformedInput('a metadata transaction begins inside another');
      this.#transaction = [];
    } else if (record.type === 'EndTransactionRecord' || record.type === 'AbortTransactionRecord') {
      if (open === undefined) throw new MalformedInput('a metadata transaction ends without a beginning');
      this.#transaction = undefined;
      if (record.type === 'EndTransactionRecord') for (const change of open) this.#apply(change);
    } else if (open === undefined) this.#apply(record);
    else open.push(record);
  }

  #apply(record: Change): void {
    switch (record.type) {
      case 'TopicRecord':
        return this.topics.add(record);
      case 'RemoveTopicRecord':
        return this.settings.removeTopic(this.topics.remove(record.topicId));
      case 'PartitionRecord':
        return this.topics.setPartition(record);
      case 'PartitionChangeRecord':
        return this.topics.changePartition(record);
      case 'ClearElrRecord':
        return this.topics.clearElr(record);
      case 'FeatureLevelRecord':
        return this.#setFeature(record.name, record.featureLevel);
      case 'ProducerIdsRecord':
        this.nextProducerId = record.nextProducerId;
        return;
      case 'DelegationTokenRecord':
        return void this.tokens.set(record.tokenId, record.owner);
      case 'RemoveDelegationTokenRecord':
        return void this.tokens.delete(record.tokenId);
      case 'ZkMigrationStateRecord':
        this.#migrationState = record.state;
        return;
      case 'NoOpRecord':
        return;
      case 'ConfigRecord':
      case 'AccessControlEntryRecord':
      case 'RemoveAccessControlEntryRecord':
      case 'ClientQuotaRecord':
      case 'UserScramCredentialRecord':
      case 'RemoveUserScramCredentialRecord':
        return this.settings.replay(record);
      case 'RegisterBrokerRecord':
      case 'UnregisterBrokerRecord':
      case 'FenceBrokerRecord':
      case 'UnfenceBrokerRecord':
      case 'BrokerRegistrationChangeRecord':
      case 'RegisterControllerRecord':
      case 'UnregisterControllerRecord':
        return this.nodes.replay(record);
    }
  }

  #setFeature(name: string, level: number): void {
    if (level === 0) this.features.delete(name);
    else this.features.set(name, level);
  }
}
