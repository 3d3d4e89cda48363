import { BrokerPeers } from '@milena/broker-lifecycle';
import type { Plain } from '@milena/cluster-protocol';
import type { MetadataDelta, MetadataImage } from '@milena/metadata';
import type { Result } from '@milena/model';
import type { Connector, ObjectStore } from '@milena/platform';
import type * as Rpc from '@milena/proto/broker/broker_backup';
import { retryingStore } from '@milena/remote-log';
import type { BrokerModule } from '@milena/replica-manager';
import type { BackupContext } from './backup-context';
import { BackupWriter } from './backup/backup-writer';
import { commitRestoredOffsets } from './restore/offset-restorer';
import { RestoreRunner } from './restore/restore-runner';
import { appendRestoredSchemas } from './restore/restore-schemas';
import { takeOverStore } from './take-over-store';

export interface ClusterBackupOptions extends Omit<BackupContext, 'peers' | 'signal'> {
  readonly connector: Connector;
}

/** One broker's part in the backup of its cluster, and in the restore of a backup (decision 87). */
export class ClusterBackup implements BrokerModule {
  readonly observer = undefined;
  readonly closesAfterReplicas = false;
  readonly restores: Pick<RestoreRunner, 'start' | 'read' | 'isRunning'>;
  readonly #stopping = new AbortController();
  readonly #peers: BrokerPeers;
  readonly #context: BackupContext;
  readonly #writer: BackupWriter;

  constructor(options: ClusterBackupOptions) {
    this.#peers = new BrokerPeers(options, 'restore');
    const timeoutMs = options.config.server.number('remote.log.storage.retry.timeout.ms');
    const retrying = (store: ObjectStore): ObjectStore => retryingStore(store, options.platform, timeoutMs);
    const stores = { store: retrying(options.store), source: options.source && retrying(options.source) };
    this.#context = { ...options, ...stores, peers: this.#peers, signal: this.#stopping.signal };
    this.#writer = new BackupWriter(this.#context);
    this.restores = new RestoreRunner(this.#context);
  }

  get status(): Plain<Rpc.BackupStatus> {
    return { ...this.#writer.status, restoring: this.restores.isRunning };
  }

  start(): void {}

  /** Applies a metadata delta, after the replicas and the coordinators have. */
  apply(delta: MetadataDelta, image: MetadataImage): void {
    this.#writer.apply(delta, image);
  }

  /** Uploads this broker's parts of the backup now, and returns the status after that. */
  async backUp(): Promise<Plain<Rpc.BackupStatus>> {
    await this.#writer.backUpNow();
    return this.status;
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

  /** Cancels the uploads and the restore in progress. */
  close(): void {
    this.#stopping.abort();
    this.#peers.close();
  }
}
