import type { OffsetAndEpoch } from '@milena/model';
import { BackgroundTask, type Platform } from '@milena/platform';
import type { CommittedBatch, MetadataLog } from '../metadata-log';

/** The thresholds at which a node writes a metadata snapshot (KIP-630). */
export interface SnapshotTriggers {
  /** `metadata.log.max.record.bytes.between.snapshots`: record bytes applied since the last snapshot. */
  readonly recordBytesMax: number;
  /** `metadata.log.max.snapshot.interval.ms`: time since the last snapshot, if there are new records. 0 disables it. */
  readonly intervalMs: number;
}

export interface SnapshotGeneratorOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers' | 'meter' | 'logger'>;
  readonly metadataLog: Pick<MetadataLog, 'createSnapshot'>;
  readonly triggers: SnapshotTriggers;
  /** Returns the snapshot to write now; undefined if none can be taken, for example during a metadata transaction. */
  readonly snapshot: () => NewSnapshot | undefined;
}

/** A snapshot to be written. */
export interface NewSnapshot {
  /** The snapshot's end offset (exclusive) and the epoch of its last record. */
  readonly id: OffsetAndEpoch;
  /** Record values, generated lazily from a value that later batches do not modify. */
  readonly records: Iterable<Uint8Array>;
}

/** Reads the snapshot thresholds from the server configuration. */
export function snapshotTriggers(server: { number(key: SnapshotKey): number }): SnapshotTriggers {
  return {
    recordBytesMax: server.number('metadata.log.max.record.bytes.between.snapshots'),
    intervalMs: server.number('metadata.log.max.snapshot.interval.ms'),
  };
}

type SnapshotKey = 'metadata.log.max.record.bytes.between.snapshots' | 'metadata.log.max.snapshot.interval.ms';

/**
 * Decides when this node writes a snapshot of its own metadata image; every node does so independently. At most one
 * snapshot is in progress, and a failed one is not retried until the next trigger. Call `onCommitted` after applying
 * each batch.
 */
export class SnapshotGenerator {
  #hasNewRecords = false;
  #recordBytes = 0;
  #lastMs: number;
  readonly #task: BackgroundTask;

  constructor(private readonly options: SnapshotGeneratorOptions) {
    this.#lastMs = options.platform.clock.monotonicMs();
    this.#task = new BackgroundTask(options.platform, { name: 'metadata-snapshot', run: () => this.#generate() });
  }

  /** Resets the triggers after a snapshot was loaded. */
  onSnapshot(): void {
    this.#restart();
    this.#task.stop();
  }

  onCommitted({ records }: Pick<CommittedBatch, 'records'>): void {
    this.#hasNewRecords = true;
    for (const record of records) this.#recordBytes += record.length;
    const { platform, triggers } = this.options;
    if (this.#recordBytes < triggers.recordBytesMax) {
      if (triggers.intervalMs > 0)
        this.#task.trigger(this.#lastMs + triggers.intervalMs - platform.clock.monotonicMs());
    } else if (!this.#task.isRunning) void this.#task.runNow();
  }

  /** Starts no further snapshots. The metadata log aborts one that is in progress. */
  close(): void {
    this.#task.close();
  }

  #restart(): void {
    this.#hasNewRecords = false;
    this.#recordBytes = 0;
    this.#lastMs = this.options.platform.clock.monotonicMs();
  }

  #generate(): Promise<void> | undefined {
    const snapshot = this.#hasNewRecords ? this.options.snapshot() : undefined;
    if (snapshot === undefined) return undefined;
    const reason = this.#recordBytes >= this.options.triggers.recordBytesMax ? 'bytes' : 'time';
    this.#restart();
    return this.#write(snapshot, reason);
  }

  async #write({ id, records }: NewSnapshot, reason: 'bytes' | 'time'): Promise<void> {
    const { logger, clock } = this.options.platform;
    const beganMs = clock.monotonicMs();
    const written = await this.options.metadataLog.createSnapshot(id, records);
    const facts = { offset: id.offset, epoch: id.epoch, reason, tookMs: Math.round(clock.monotonicMs() - beganMs) };
    if (written.ok) logger.info('wrote metadata snapshot', facts);
    else if (written.error.code === 'KAFKA_STORAGE_ERROR') {
      logger.warn('failed to write metadata snapshot; retrying when the next snapshot is due', facts);
      this.#task.fail(written.error.message);
    }
    // Another component of this process may have just written the same snapshot.
    else
      logger.debug(
        'skipped writing a metadata snapshot, for example because one as recent exists or the node is stopping',
        { ...facts, cause: written.error.message },
      );
  }
}
