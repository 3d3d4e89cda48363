import { fromBinary } from '@bufbuild/protobuf';
import type { ClusterBackup } from '@milena/cluster-backup';
import type { MetadataRecord } from '@milena/metadata';
import { NO_EPOCH, offset, type Failure, type Result } from '@milena/model';
import { RestoreClusterResponseSchema, type RestoreClusterResponse } from '@milena/proto/admin/backup';
import { decodeRecords, batchesOf, encodeBatch, type NewBatch } from '@milena/record-batch';
import { loadRecords, type AppendOutcome, type FetchOutcome } from '@milena/replica-manager';
import { testUuid, TOPIC, type ClusterFixtureOptions } from '@milena/replica-manager/testing';
import { STORE_URL, TieredFixture } from './tiered-fixture';

export const BACKUP_INTERVAL_MS = 20_000;
export const COPY_URL = 's3://bucket/copy';
export const WITH_KEY = { 'remote.log.backup.encryption.key': 'secret' };
const SCHEMAS = { topic: '_schemas', partition: 0 };

type KeyedRecord = readonly [key: string, value: string | null];
type Producer = Pick<NewBatch, 'producerId' | 'producerEpoch' | 'baseSequence'>;
type Config = Readonly<Record<string, string>>;
type RestoreOptions = Partial<Parameters<ClusterBackup['restores']['start']>[0]>;

/** Test fixture: a cluster with tiered storage that backs itself up, and may restore another. */
export class BackupFixture extends TieredFixture {
  constructor(config: Config = {}, limits: ClusterFixtureOptions['limits'] = {}) {
    const common = { 'remote.log.backup.interval.ms': `${BACKUP_INTERVAL_MS}`, 'offsets.topic.num.partitions': '2' };
    super({ config: { ...common, ...config }, limits });
    this.log.append([{ type: 'FeatureLevelRecord', name: 'metadata.version', featureLevel: 31 }]);
  }

  /** Starts a new cluster with one broker, whose store has the objects that this cluster's store has now. */
  async successor(config: Config = {}): Promise<BackupFixture> {
    const next = new BackupFixture({ 'remote.log.restore.url': STORE_URL, ...config });
    next.replaceStore(this);
    next.seed = this.seed + 1;
    await next.start(1);
    return next;
  }

  backup(id = 1): ClusterBackup {
    const { backup } = this.broker(id).server;
    if (backup === undefined) throw new Error(`broker ${id} has no tiered storage`);
    return backup;
  }

  /** Lets uploads finish, and makes these brokers upload their parts of the backup. */
  async backUp(...ids: readonly number[]): Promise<void> {
    await this.time.advance(1_500);
    for (const id of ids) {
      const { error, suspendedReason } = (await this.time.resolve(this.backup(id).backUp())).status;
      if (error + suspendedReason !== '') throw new Error(error + suspendedReason);
    }
  }

  /** Makes a recovery point on the broker `id`, and returns its time. */
  async makePoint(id = 1): Promise<number> {
    await this.time.advance(1_500);
    let outcome: Result<unknown> | undefined;
    void this.backup(id)
      .points.create(60_000)
      .then((result) => (outcome = result));
    await this.time.runUntil(() => outcome !== undefined, 70_000);
    if (outcome?.ok !== true) throw new Error(outcome?.error.message);
    return this.log.image.remoteStorage?.recoveryPoints?.timeMs ?? 0;
  }

  /** The keys of the uploads of one part, the oldest first. */
  uploads(part: string): string[] {
    return this.objectService.keys(STORE_URL).filter((key) => key.startsWith(`backup/${part}`));
  }

  /** Starts a restore or a verification on broker 1. */
  startRestore(options: RestoreOptions): { readonly runId: string } {
    const { restores } = this.backup();
    const flags = { validateOnly: false, takeOver: false, allowDataLoss: false, unlimitedRetention: false };
    const scope = { asOfMs: 0, topic: '', topicId: '', newTopic: '', verify: false, checksums: false };
    const started = restores.start({
      principal: 'User:admin',
      remoteAddress: '127.0.0.1:1',
      ...flags,
      ...scope,
      ...options,
    });
    if (!started.ok) throw new Error(started.error.message);
    return started.value;
  }

  /** Runs a restore or a verification on broker 1 to its end. */
  async restore(options: RestoreOptions = {}) {
    const { restores } = this.backup();
    const run = this.startRestore(options);
    const hasEnded = (): boolean => {
      const rest = restores.read({ ...run, position: 1_000_000 });
      return !rest.ok || rest.value.complete;
    };
    await this.time.runUntil(hasEnded, 300_000);
    const page = restores.read({ ...run, position: 0 });
    const messages = page.ok ? page.value.messages : [];
    const end = restores.read({ ...run, position: messages.length });
    const reports: RestoreClusterResponse['report'][] = messages.map(
      (message) => fromBinary(RestoreClusterResponseSchema, message).report,
    );
    const warnings = reports.flatMap((report) => (report.case === 'warning' ? [report.value] : []));
    await this.time.advance(200);
    return {
      error: (end.ok ? undefined : end.error) as Failure | undefined,
      topics: reports.flatMap((report) => (report.case === 'restoredTopic' ? [report.value] : [])),
      summary: reports.find((report) => report.case === 'summary')?.value,
      warnings: warnings.map(({ message }) => message).join('\n'),
      losses: warnings.filter(({ dataLoss }) => dataLoss).map(({ message }) => message),
    };
  }

  /** Creates a topic with one partition on broker 1. It is not tiered, unless `config` says so. */
  async createPlainTopic(name: string, id: number, config: Config = {}): Promise<void> {
    const topicId = testUuid(id);
    const partition: MetadataRecord = {
      type: 'PartitionRecord',
      topicId,
      partitionId: 0,
      replicas: [1],
      isr: [1],
      addingReplicas: [],
      removingReplicas: [],
      leader: 1,
      leaderEpoch: 0,
      partitionEpoch: 0,
      leaderRecoveryState: 'RECOVERED',
      directories: this.partitionDirectories([1]),
    };
    const resource = { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: name } as const;
    const configs = Object.entries(config).map(([key, value]): MetadataRecord => ({ ...resource, name: key, value }));
    this.log.append([{ type: 'TopicRecord', name, topicId }, ...configs, partition]);
    await this.time.advance(100);
  }

  async #coordinator(groupId: string) {
    const located = await this.time.resolve(this.broker(1).server.context.groups.locate(groupId));
    if (!located.ok) throw new Error(located.error.message);
    await this.time.advance(200);
    return this.broker(located.value.nodeId).server.context.groups;
  }

  async commit(groupId: string, committed: number | bigint, topic = TOPIC.name): Promise<void> {
    const partitions = [{ partition: 0, offset: committed, leaderEpoch: 7, metadata: 'note' }];
    const request = { groupId, generationId: -1, memberId: '', topics: [{ topic, partitions }] };
    const { topics } = await this.time.resolve((await this.#coordinator(groupId)).commitOffsets(request));
    if (topics[0]?.partitions[0]?.error !== 'NONE') throw new Error(`failed to commit for ${groupId}`);
  }

  /** The first committed offset of a group. */
  async committed(groupId: string) {
    const { topics } = await this.time.resolve((await this.#coordinator(groupId)).fetchOffsets({ groupId }));
    return topics[0]?.partitions[0];
  }

  /** Appends records to the schemas topic, which is created on broker 1 if needed. A null value is a tombstone. */
  async appendSchemas(...records: readonly KeyedRecord[]): Promise<void> {
    if (this.log.image.topicByName(SCHEMAS.topic) === undefined) await this.createPlainTopic(SCHEMAS.topic, 60);
    await this.append(SCHEMAS.topic, records);
  }

  /** Appends one batch to the first partition of a topic. A null value is a tombstone. */
  async append(
    topic: string,
    records: readonly KeyedRecord[],
    producer: Producer = {},
  ): Promise<AppendOutcome | undefined> {
    const batches = encodeBatch({
      ...producer,
      baseOffset: offset(0),
      partitionLeaderEpoch: NO_EPOCH,
      timestamp: this.time.clock.wallMs(),
      records: records.map(([key, value]) => ({
        key: Buffer.from(key),
        value: value === null ? null : Buffer.from(value),
      })),
    });
    const entries = [{ topicPartition: { topic, partition: 0 }, batches }];
    const request = { acks: -1, timeoutMs: 1_000, entries, onWaiting() {}, onWork() {} } as const;
    const replicas = this.#leaderOf(topic);
    return (
      await this.time.resolve(new Promise<readonly AppendOutcome[]>((done) => replicas.append(request, done)))
    )[0];
  }

  /** The records of the schemas topic, as `key=value`. */
  async schemas(): Promise<readonly string[]> {
    return (await this.records(SCHEMAS.topic)).map((record) => record.replace(/^\d+ /, ''));
  }

  /** What a `read_committed` consumer reads in the first partition of a topic, as `offset key=value`. Throws its error. */
  async records(topic: string, from = 0): Promise<readonly string[]> {
    const position = { fetchOffset: offset(from), currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH };
    const limits = { maxBytes: 1 << 20, minBytes: 1, maxWaitMs: 500, onResumed: undefined };
    const entries = [{ topicPartition: { topic, partition: 0 }, ...position, maxBytes: limits.maxBytes }];
    const replicas = this.#leaderOf(topic);
    const [outcome] = await this.time.resolve(
      new Promise<readonly FetchOutcome[]>((done) =>
        replicas.fetch({ ...limits, entries, isolation: 'committed' }, done),
      ),
    );
    if (outcome?.error !== 'NONE') throw new Error(outcome?.error);
    const records = await this.time.resolve(loadRecords(outcome));
    const batches = records.ok ? [...batchesOf(records.value)] : [];
    const found: string[] = [];
    let isAborted = outcome.abortedTransactions.some(({ firstOffset }) => firstOffset < from);
    // The specs have one transactional producer.
    for (const { header, bytes } of batches) {
      isAborted ||= outcome.abortedTransactions.some(({ firstOffset }) => firstOffset === header.baseOffset);
      if (header.isControl) isAborted = false;
      else if (!isAborted || !header.isTransactional)
        found.push(...decodeRecords(bytes).map((record) => `${record.offset} ${record.key}=${record.value}`));
    }
    const next = batches.at(-1)?.header.nextOffset;
    return next === undefined ? found : [...found, ...(await this.records(topic, next))];
  }

  #leaderOf(topic: string) {
    return this.broker(this.log.image.topicByName(topic)?.partition(0)?.leader ?? 1).server.context.replicaManager;
  }
}

/** The record of a SCRAM credential whose keys are derived from `password`. */
export function userRecord(
  user: string,
  password: string,
  mechanism: 'SCRAM-SHA-256' | 'SCRAM-SHA-512',
): MetadataRecord {
  const key = Buffer.from(`${password} ${mechanism}`);
  return {
    type: 'UserScramCredentialRecord',
    user,
    mechanism,
    salt: key,
    storedKey: key,
    serverKey: key,
    iterations: 4096,
  };
}
