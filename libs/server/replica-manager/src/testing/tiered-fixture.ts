import { REMOTE_STORAGE_FEATURE } from '@milena/metadata';
import { failure, invariant, offset, success, type RemoteLogState } from '@milena/model';
import type { RemoteReads } from '../tiering/remote-reads';
import type { RemoteLogs, RestartPoint, TieredPartition } from '../tiering/remote-logs';
import { ClusterFixture, TOPIC, type ClusterFixtureOptions } from './cluster-fixture';
import { ReplicaServer } from './replica-server';
import { replicaOn } from './transactional-writes';

const EMPTY = { lastEpoch: -1, sizeBytes: 0, segmentCount: 0, maxTimestamp: -1, manifest: '' };

/** The part of tiered storage that replicas see. */
class ScriptedRemoteLogs implements RemoteLogs {
  /** The restart points by remote end. */
  readonly points = new Map<number, RestartPoint>();
  /** The remote ends whose restart points are listed, but cannot be downloaded. */
  readonly lostPoints = new Set<number>();
  readonly brokersWithoutTiering = new Set<number>();
  mayApplyRetention = true;
  isRetentionPaused = false;
  /** How the brokers that start from now on read remote records. */
  reads: RemoteReads | undefined;
  isDown = false;
  hasLostSegments = false;
  dueCount = 0;
  /** The requests so far, as `has FROM..TO` and `point FROM`. */
  readonly requests: string[] = [];
  #responding: Promise<void> = Promise.resolve();

  /** Delays all responses until the returned function is called. */
  stall(): () => void {
    let resume = (): void => undefined;
    this.#responding = new Promise((resolve) => (resume = resolve));
    return resume;
  }

  async hasSegments(_partition: TieredPartition, _state: RemoteLogState, range: { from: number; to: number }) {
    this.requests.push(`has ${range.from}..${range.to}`);
    await this.#responding;
    return !this.hasLostSegments;
  }

  async restartPoint(_partition: TieredPartition, { endOffset }: RemoteLogState, from: number) {
    this.requests.push(`point ${from}`);
    const point = this.points.get([...this.points.keys()].find((end) => end >= from) ?? endOffset);
    await this.#responding;
    if (this.isDown) return failure('KAFKA_STORAGE_ERROR', 'the store is down');
    return point === undefined || this.lostPoints.has(point.endOffset)
      ? failure('CORRUPT_MESSAGE', 'the object is lost')
      : success(point);
  }

  onDue(): void {
    this.dueCount += 1;
  }
}

/** Test fixture: brokers that only replicate, and a tiered topic whose uploads and commits the spec makes. */
export class TieredFixture extends ClusterFixture<ReplicaServer> {
  constructor(
    options?: ClusterFixtureOptions,
    readonly store = new ScriptedRemoteLogs(),
  ) {
    const config = { 'remote.log.storage.system.enable': 'true', ...options?.config };
    const remoteLogsOf = (id: number) => (store.brokersWithoutTiering.has(id) ? undefined : store);
    super(
      (server) =>
        new ReplicaServer(server, () => ({ remoteLogs: remoteLogsOf(server.config.nodeId), remoteReads: store.reads })),
      {
        ...options,
        config,
      },
    );
  }

  get remoteLog(): RemoteLogState | undefined {
    return this.log.image.remoteLog(TOPIC.id, 0);
  }

  /** Creates `TOPIC` with `remote.storage.enable=true` and an empty remote log. */
  createTieredTopic(replicas: readonly number[], config: Record<string, string> = {}): Promise<void> {
    this.log.append([{ type: 'FeatureLevelRecord', name: REMOTE_STORAGE_FEATURE, featureLevel: 1 }]);
    this.createTopic(replicas, {}, { 'remote.storage.enable': 'true', ...config });
    return this.commitEmpty(0);
  }

  configure(name: string, value: string): Promise<void> {
    this.log.append([{ type: 'ConfigRecord', resourceType: 'TOPIC', resourceName: TOPIC.name, name, value }]);
    return this.time.advance(100);
  }

  /** Changes the remote log, and lets the brokers apply that. */
  commit(change: Partial<RemoteLogState>): Promise<void> {
    const before = this.remoteLog ?? { ...EMPTY, version: 0, startOffset: offset(0), endOffset: offset(0) };
    const state = { ...before, ...change, version: before.version + 1 };
    this.log.append([{ type: 'RemoteLogRecord', topicId: TOPIC.id, partitionId: 0, ...state }]);
    return this.time.advance(100);
  }

  commitEmpty(at: number): Promise<void> {
    return this.commit({ ...EMPTY, startOffset: offset(at), endOffset: offset(at) });
  }

  /** Uploads and commits the leader's next segment. */
  async upload(): Promise<void> {
    const source = await this.time.resolve(replicaOn(this, this.partition.leader).tiering.nextUpload());
    invariant(source.ok && source.value !== undefined, 'the leader must have something to upload');
    const { endOffset, lastEpoch, sizeBytes, retentionTimestamp: maxTimestamp } = source.value;
    this.store.points.set(endOffset, source.value);
    await this.commit({ endOffset, lastEpoch, sizeBytes, maxTimestamp, segmentCount: 1, manifest: 'manifest' });
  }
}
