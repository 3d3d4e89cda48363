import { fromBinary } from '@bufbuild/protobuf';
import type { ClusterBackup } from '@milena/cluster-backup';
import type { MetadataRecord } from '@milena/metadata';
import { NO_EPOCH, offset, type Failure } from '@milena/model';
import { RestoreClusterResponseSchema, type RestoreClusterResponse } from '@milena/proto/admin/backup';
import { decodeRecords, batchesOf, encodeBatch } from '@milena/record-batch';
import { loadRecords, type AppendOutcome, type FetchOutcome } from '@milena/replica-manager';
import { testUuid, TOPIC, type ClusterFixtureOptions } from '@milena/replica-manager/testing';
import { STORE_URL, TieredFixture } from './tiered-fixture';

export const BACKUP_INTERVAL_MS = 20_000;
export const COPY_URL = 's3://bucket/copy';
export const WITH_KEY = { 'remote.log.backup.encryption.key': 'secret' };
const SCHEMAS = { topic: '_schemas', partition: 0 };

type Config = Readonly<Record<string, string>>;
type RestoreOptions = Partial<Parameters<ClusterBackup['restores']['start']>[0]>;

/** Test fixture: a cluster with tiered storage that backs itself up, and may restore another. */
export class BackupFixture extends TieredFixture {
  constructor(config: Config = {}, limits: ClusterFixtureOptions['limits'] = {}) {
    const common = { 'remote.log.backup.interval.ms': `${BACKUP_INTERVAL_MS}`, 'offsets.topic.num.partitions': '2' };
    super({ config: { ...common, ...config }, limits });
    this.log.append([{ type: 'FeatureLevelRecord', name: 'acl.version', featureLevel: 3 }]);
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
      const { error, suspendedReason } = await this.time.resolve(this.backup(id).backUp());
      if (error + suspendedReason !== '') throw new Error(error + suspendedReason);
    }
  }

  /** The keys of the uploads of one part, the oldest first. */
  uploads(part: string): string[] {
    return this.objectService.keys(STORE_URL).filter((key) => key.startsWith(`backup/${part}`));
  }

  /** Runs a restore on broker 1 to its end. */
  async restore(options: RestoreOptions = {}) {
    const { restores } = this.backup();
    const flags = { validateOnly: false, takeOver: false, allowDataLoss: false, unlimitedRetention: false };
    const started = restores.start({ principal: 'User:admin', remoteAddress: '127.0.0.1:1', ...flags, ...options });
    if (!started.ok) throw new Error(started.error.message);
    await this.time.runUntil(() => !restores.isRunning, 300_000);
    const page = restores.read({ ...started.value, position: 0 });
    const messages = page.ok ? page.value.messages : [];
    const end = restores.read({ ...started.value, position: messages.length });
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

  /** Creates an untiered topic with one partition on broker 1. */
  async createPlainTopic(name: string, id: number): Promise<void> {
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
    this.log.append([{ type: 'TopicRecord', name, topicId }, partition]);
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
  async appendSchemas(...records: readonly (readonly [key: string, value: string | null])[]): Promise<void> {
    if (this.log.image.topicByName(SCHEMAS.topic) === undefined) await this.createPlainTopic(SCHEMAS.topic, 60);
    const batches = encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: NO_EPOCH,
      timestamp: this.time.clock.wallMs(),
      records: records.map(([key, value]) => ({
        key: Buffer.from(key),
        value: value === null ? null : Buffer.from(value),
      })),
    });
    const entries = [{ topicPartition: SCHEMAS, batches }];
    const request = { acks: -1, timeoutMs: 1_000, entries, onWaiting() {}, onWork() {} } as const;
    const { replicaManager } = this.broker(1).server.context;
    await this.time.resolve(new Promise<readonly AppendOutcome[]>((done) => replicaManager.append(request, done)));
  }

  /** The records of the schemas topic, as `key=value`. */
  async schemas(): Promise<readonly string[]> {
    const position = { fetchOffset: offset(0), currentLeaderEpoch: NO_EPOCH, lastFetchedEpoch: NO_EPOCH };
    const limits = { maxBytes: 1 << 20, minBytes: 0, maxWaitMs: 0, onResumed: undefined };
    const entries = [{ topicPartition: SCHEMAS, ...position, maxBytes: limits.maxBytes }];
    const { replicaManager } = this.broker(1).server.context;
    const [outcome] = await this.time.resolve(
      new Promise<readonly FetchOutcome[]>((done) =>
        replicaManager.fetch({ ...limits, entries, isolation: 'uncommitted' }, done),
      ),
    );
    const records = outcome && (await this.time.resolve(loadRecords(outcome)));
    const batches = records?.ok === true ? [...batchesOf(records.value)] : [];
    return batches.flatMap(({ bytes }) => decodeRecords(bytes).map(({ key, value }) => `${key}=${value}`));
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
