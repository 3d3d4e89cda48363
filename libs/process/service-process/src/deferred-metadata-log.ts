import type { LeaderInfo } from '@milena/controller-client';
import { failure, invariant, ZERO_OFFSET, type Offset, type OffsetAndEpoch, type Result } from '@milena/model';
import type { CallOrigin } from '@milena/platform';
import {
  UNKNOWN_IDENTITY,
  type MetadataLogListener,
  type QuorumDescription,
  type RaftDriver,
  type ReplicaIdentity,
} from '@milena/raft-driver';

export interface DeferredMetadataLogOptions {
  readonly nodeId: number;
  /**
   * Called by `start`. Resolves to the log once its directory is formatted, or to undefined if `cancel` is called
   * first.
   */
  readonly open: () => Promise<RaftDriver | undefined>;
  /** Aborts a pending `open`. */
  readonly cancel: () => void;
}

/**
 * A metadata log whose directory is not formatted yet. Until the real log is open, it reports no leader and no offsets,
 * and queues subscribers.
 */
export class DeferredMetadataLog implements RaftDriver {
  readonly nodeId: number;
  readonly #early: MetadataLogListener[] = [];
  #log: RaftDriver | undefined;
  #opening: Promise<RaftDriver | undefined> | undefined;

  constructor(private readonly options: DeferredMetadataLogOptions) {
    this.nodeId = options.nodeId;
  }

  /** Resolves when the directory is formatted and the log has started, or when `stop` is called. Has no timeout. */
  async start(): Promise<void> {
    invariant(this.#opening === undefined, 'a metadata log must be started only once');
    this.#opening = this.options.open();
    const log = await this.#opening;
    if (log === undefined) return;
    this.#log = log;
    for (const listener of this.#early) log.subscribe(listener);
    await log.start();
  }

  async stop(): Promise<void> {
    this.options.cancel();
    const log = await this.#opening?.catch(() => undefined);
    await log?.stop();
  }

  health(): boolean {
    return this.#log?.health() ?? false;
  }

  isAheadOfRecovery(): boolean {
    return this.#log?.isAheadOfRecovery() ?? false;
  }

  leaderHighWatermark(): Offset | undefined {
    return this.#log?.leaderHighWatermark();
  }

  leader(): LeaderInfo {
    return this.#log?.leader() ?? { leaderId: undefined, epoch: 0 };
  }

  identity(): ReplicaIdentity {
    return this.#log?.identity() ?? UNKNOWN_IDENTITY;
  }

  highWatermark(): Offset | undefined {
    return this.#log?.highWatermark();
  }

  logEndOffset(): Offset {
    return this.#log?.logEndOffset() ?? ZERO_OFFSET;
  }

  append(
    epoch: number,
    records: readonly Uint8Array[],
    origin?: CallOrigin,
  ): Result<{ readonly baseOffset: Offset; readonly lastOffset: Offset }> {
    return this.#log?.append(epoch, records, origin) ?? failure('NOT_CONTROLLER', 'this node has not started');
  }

  subscribe(listener: MetadataLogListener): void {
    if (this.#log === undefined) this.#early.push(listener);
    else this.#log.subscribe(listener);
  }

  kraftVersion(): number {
    return this.#log?.kraftVersion() ?? 0;
  }

  upgradeKraftVersion(upgrade: Parameters<RaftDriver['upgradeKraftVersion']>[0]): Result<void> {
    return this.#log?.upgradeKraftVersion(upgrade) ?? failure('NOT_CONTROLLER', 'this node has not started');
  }

  confirmLeadership(epoch: number): Promise<Result<void>> {
    return this.#log?.confirmLeadership(epoch) ?? Promise.resolve(notOpened());
  }

  resign(epoch: number): void {
    this.#log?.resign(epoch);
  }

  createSnapshot(id: OffsetAndEpoch, records: Iterable<Uint8Array>): Promise<Result<void>> {
    return this.#log?.createSnapshot(id, records) ?? Promise.resolve(notOpened());
  }

  describe(): QuorumDescription {
    const unknown = { leaderId: undefined, leaderEpoch: 0, highWatermark: undefined, voters: [], observers: [] };
    return this.#log?.describe() ?? unknown;
  }
}

function notOpened(): Result<void> {
  return failure('OPERATION_NOT_ATTEMPTED', 'this node has not started');
}
