import { REMOTE_STORAGE_FEATURE, type MetadataRecord } from '@milena/metadata';
import type { RemoteLogState } from '@milena/model';
import { createSeededRandom } from '@milena/platform/testing';
import {
  newObjectName,
  objectKey,
  parseObjectKey,
  readManifest,
  readPage,
  referencedKeys,
  TOPICS_PREFIX,
} from '@milena/remote-log';
import type { RemoteLogManager, RemotePartitionStatus } from '@milena/remote-log-manager';
import { replicaOn, TOPIC, type ClusterFixtureOptions } from '@milena/replica-manager/testing';
import { BrokerFixture } from './broker-fixture';

export const STORE_URL = 's3://bucket/cluster';
/** `remote.log.manager.task.interval.ms` and `remote.log.delete.delay.ms` of the fixture. */
export const TASK_INTERVAL_MS = 1_000;
export const DELETE_DELAY_MS = 2_000;

/** Test fixture: a cluster of complete brokers with tiered storage in `objectService`. */
export class TieredFixture extends BrokerFixture {
  constructor(options: ClusterFixtureOptions = {}) {
    const config = {
      'remote.log.storage.system.enable': 'true',
      'remote.log.storage.url': STORE_URL,
      'remote.log.manager.task.interval.ms': `${TASK_INTERVAL_MS}`,
      'remote.log.delete.delay.ms': `${DELETE_DELAY_MS}`,
      'log.retention.check.interval.ms': `${TASK_INTERVAL_MS}`,
      'remote.log.backup.interval.ms': '-1',
      'remote.log.storage.retry.timeout.ms': '2000',
      ...options.config,
    };
    super({ ...options, config });
    this.log.append([{ type: 'FeatureLevelRecord', name: REMOTE_STORAGE_FEATURE, featureLevel: 2 }]);
  }

  /** Starts brokers, and creates `TOPIC` as a tiered topic with a replica on each. */
  async startWithTopic(brokers: readonly number[], config: Record<string, string> = {}): Promise<this> {
    await this.start(...brokers);
    this.createTopic(brokers, {}, { 'remote.storage.enable': 'true', ...config });
    await this.time.advance(100);
    return this;
  }

  /** Writes each value to the leader as a closed segment of its own. */
  async writeSegments(...values: readonly string[]): Promise<void> {
    for (const value of values) {
      const { error } = await this.produced(this.partition.leader, [value]);
      if (error !== 'NONE') throw new Error(`failed to produce: ${error}`);
      replicaOn(this, this.partition.leader).log.roll();
    }
  }

  setTopicConfig(config: Record<string, string>): void {
    const resource = { type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: TOPIC.name } as const;
    this.log.append(Object.entries(config).map(([name, value]): MetadataRecord => ({ ...resource, name, value })));
  }

  /** Replaces all objects with those that the store of `other` has now. */
  replaceStore(other: TieredFixture): void {
    this.objectService.objects.clear();
    for (const [url, bytes] of other.objectService.objects) this.objectService.objects.set(url, bytes);
  }

  /** The committed remote log of the fixture's partition. */
  get remoteLog(): RemoteLogState | undefined {
    return this.log.image.remoteLog(TOPIC.id, 0);
  }

  manager(id: number): RemoteLogManager {
    const { remoteLogs } = this.broker(id).server;
    if (remoteLogs === undefined) throw new Error(`broker ${id} has no tiered storage`);
    return remoteLogs;
  }

  /** The status of the fixture's partition on its leader. */
  get status(): RemotePartitionStatus | undefined {
    return this.manager(this.partition.leader).partitionStatus({ topic: TOPIC.name, partition: 0 });
  }

  /** Returns the sorted keys of the objects of all topics, or only those of one kind. */
  topicKeys(kind?: string): string[] {
    const keys = this.objectService.keys(STORE_URL).filter((key) => key.startsWith(TOPICS_PREFIX));
    return keys.filter((key) => kind === undefined || parseObjectKey(key)?.kind === kind);
  }

  /**
   * Returns the sorted keys that the committed manifest refers to, and those of the two manifests before it. Throws if
   * it or a page cannot be read.
   */
  async committedKeys(): Promise<string[]> {
    const name = this.remoteLog?.manifest ?? '';
    if (name === '') return [];
    const store = this.objectService.open(STORE_URL);
    const access = { store, partition: { topicId: TOPIC.id, partition: 0 }, signal: new AbortController().signal };
    const manifest = await this.time.resolve(readManifest(access, name));
    const keys = manifest.ok
      ? await this.time.resolve(referencedKeys(manifest.value, (page) => readPage(access, page)))
      : manifest;
    if (!keys.ok) throw new Error(keys.error.message);
    const earlier = this.topicKeys('manifest').filter((key) => (parseObjectKey(key)?.name ?? name) < name);
    return [...keys.value, ...earlier.slice(-2)].sort();
  }

  /** Stores a `.log` object as a late write of a leader of this cluster would, and returns its key. */
  plant(origin: { readonly version: number; readonly leaderEpoch: number }): string {
    const ownerTag = this.log.image.remoteStorage?.ownerTag ?? '';
    const name = newObjectName({ ...origin, ownerTag }, createSeededRandom(1));
    const key = objectKey({ topicId: TOPIC.id, partition: 0 }, name, 'log');
    this.objectService.objects.set(`${STORE_URL}/${key}`, Buffer.from('late'));
    return key;
  }

  /** Resumes retention, and lets the brokers apply that. */
  async resumeRetention(): Promise<void> {
    const resumed = await this.time.resolve(this.manager(1).resumeRetention(false));
    if (!resumed.ok) throw new Error(resumed.error.message);
    await this.time.advance(100);
  }
}
