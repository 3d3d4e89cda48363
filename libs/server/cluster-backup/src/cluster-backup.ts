import { BrokerPeers } from '@milena/broker-lifecycle';
import type { Plain } from '@milena/cluster-protocol';
import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import type { Result } from '@milena/model';
import type { Connector, ObjectStore } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_backup';
import { retryingStore } from '@milena/remote-log';
import type { BrokerModule } from '@milena/replica-manager';
import type { BackupContext } from './backup-context';
import { BackupMetrics } from './backup/backup-metrics';
import { BackupWriter } from './backup/backup-writer';
import { purgeDeletedTopic } from './points/delete-expired';
import { describePoints } from './points/describe-points';
import { PointCatalog } from './points/point-catalog';
import { PointCoordinator } from './points/point-coordinator';
import { RecordUploads } from './points/record-uploads';
import { commitRestoredOffsets } from './restore/offset-restorer';
import { appendRestoredRecords } from './restore/restore-compacted';
import { RestoreRunner } from './restore/restore-runner';
import { appendRestoredSchemas } from './restore/restore-schemas';
import { takeOverStore } from './take-over-store';

export interface ClusterBackupOptions extends Omit<BackupContext, 'peers' | 'signal'> {
  readonly connector: Connector;
}

/** One broker's part in the backup of its cluster, and in the restore of a backup (decisions 87 and 99). */
export class ClusterBackup implements BrokerModule {
  readonly observer = undefined;
  readonly closesAfterReplicas = false;
  readonly restores: Pick<RestoreRunner, 'start' | 'read' | 'isRunning'>;
  readonly points: PointCoordinator;
  readonly uploads: RecordUploads;
  readonly #catalog: PointCatalog;
  readonly #stopping = new AbortController();
  readonly #peers: BrokerPeers;
  readonly #context: BackupContext;
  readonly #writer: BackupWriter;

  constructor(options: ClusterBackupOptions) {
    this.#peers = new BrokerPeers(options, 'backup');
    const timeoutMs = options.config.server.number('remote.log.storage.retry.timeout.ms');
    const retrying = (store: ObjectStore): ObjectStore => retryingStore(store, options.platform, timeoutMs);
    const stores = { store: retrying(options.store), source: options.source && retrying(options.source) };
    this.#context = { ...options, ...stores, peers: this.#peers, signal: this.#stopping.signal };
    const metrics = new BackupMetrics(options.platform.meter);
    const catalog = (this.#catalog = new PointCatalog(this.#context));
    const writer = (this.#writer = new BackupWriter(this.#context, metrics));
    const parts = { catalog, metrics, suspendedReason: () => writer.suspendedReason() };
    const points = (this.points = new PointCoordinator(this.#context, parts));
    this.uploads = new RecordUploads(this.#context, metrics);
    this.restores = new RestoreRunner(this.#context, catalog, () => points.request());
    const ifCoordinator = (read: () => number) => () => (points.isCoordinator ? read() : -1);
    metrics.observe({
      lastSuccessMs: () => writer.status.lastSuccessMs,
      pointMs: ifCoordinator(() => points.pointMs ?? -1),
      overdue: ifCoordinator(() => Number(points.isOverdue)),
      unprotectedTopics: ifCoordinator(() => points.unprotectedCount),
    });
  }

  get status(): Plain<Rpc.BackupStatus> {
    return { ...this.#writer.status, restoring: this.restores.isRunning, recoveryPointProblem: this.points.problem };
  }

  start(): void {}

  /** Applies a metadata delta, after the replicas and the coordinators have. */
  apply(delta: MetadataDelta, image: MetadataImage): void {
    this.#writer.apply(delta, image);
    this.uploads.image = image;
    this.points.apply(image);
  }

  /** Uploads this broker's parts of the backup now, and returns the status after that. */
  async backUp(): Promise<Plain<Rpc.BackUpResponse>> {
    const retriable = await this.#writer.backUpNow();
    return { status: this.status, retriable };
  }

  describePoints(): Promise<Result<Plain<Rpc.GetRecoveryPointsResponse>>> {
    return describePoints(this.#context, this.#catalog);
  }

  purgeDeletedTopic(name: string): Promise<Result<Plain<Rpc.PurgeDeletedTopicResponse>>> {
    return purgeDeletedTopic(
      this.#context,
      { catalog: this.#catalog, isRestoring: () => this.restores.isRunning },
      name,
    );
  }

  takeOverStore({ validateOnly }: Plain<Rpc.TakeOverStoreRequest>): Promise<Result<Plain<Rpc.TakeOverStoreResponse>>> {
    return takeOverStore(this.#context, validateOnly);
  }

  restoreOffsets({ offsets }: Plain<Rpc.RestoreOffsetsRequest>): Promise<Result<Plain<Rpc.RestoreOffsetsResponse>>> {
    return commitRestoredOffsets(this.#context, offsets);
  }

  restoreSchemas(request: Plain<Rpc.RestoreSchemasRequest>): Promise<Result<Plain<Rpc.RestoreSchemasResponse>>> {
    return appendRestoredSchemas(this.#context, request);
  }

  restoreRecords(request: Plain<Rpc.RestoreRecordsRequest>): Promise<Result<Plain<Rpc.RestoreRecordsResponse>>> {
    return appendRestoredRecords(this.#context, request);
  }

  /** Cancels the uploads and the restore in progress. */
  close(): void {
    this.#stopping.abort();
    this.#peers.close();
  }
}
