import { MalformedInput } from '@milena/bytes';
import { failure, NO_EPOCH, offset, success, type ErrorName, type Result, type TopicPartition } from '@milena/model';
import { TimeSlicer } from '@milena/platform';
import { batchesOf, encodeBatch, lazyRecords, type BatchView } from '@milena/record-batch';
import { openStoredRecords, readCommittedBatches, type AppendOutcome } from '@milena/replica-manager';
import type { BackupContext } from './backup-context';
import { findOffset } from './find-offset';
import { decodeSchemaEntry, encodeSchemaEntry } from './format/schema-entries';

const FETCH_BYTES = 256 * 1024;
const APPEND_TIMEOUT_MS = 15_000;
/** The memory that an entry takes besides its bytes: a Buffer object, and the spare capacity of its writer. */
const ENTRY_OVERHEAD_BYTES = 400;

/** The entries that have been read, and an estimate of their memory. */
interface Entries {
  readonly list: Buffer[];
  memoryBytes: number;
}

/** The partition of the schemas topic, on its leader. Records are in the form of `encodeSchemaEntry`. */
export class SchemasPartition {
  readonly #topicPartition: TopicPartition;

  constructor(private readonly context: BackupContext) {
    this.#topicPartition = { topic: context.config.server.string('schema.registry.topic'), partition: 0 };
  }

  /** Returns the high watermark. A new leader fails until that is current (KIP-207). */
  endOffset(): Promise<Result<number>> {
    return findOffset(this.context, this.#topicPartition, 'latest');
  }

  /** Reads all records below `endOffset`. Fails with RECORD_LIST_TOO_LARGE above `backupSchemasBytesMax`. */
  async read(endOffset: number): Promise<Result<readonly Buffer[]>> {
    const start = await findOffset(this.context, this.#topicPartition, 'earliest');
    if (!start.ok) return start;
    const entries: Entries = { list: [], memoryBytes: 0 };
    const slicer = new TimeSlicer(this.context.platform);
    for (let from = start.value; from < endOffset;) {
      const position = { topicPartition: this.#topicPartition, fetchOffset: offset(from), maxBytes: FETCH_BYTES };
      const fetched = await readCommittedBatches(this.context.replicas, position);
      if (!fetched.ok) return fetched;
      if (fetched.value.length === 0) return this.#failure('OFFSET_NOT_AVAILABLE');
      for (const batch of batchesOf(fetched.value)) {
        if (from >= endOffset) break;
        const added = await this.#addRecords(batch, entries, slicer);
        if (!added.ok) return added;
        from = batch.header.nextOffset;
      }
      await slicer.pause();
    }
    return success(entries.list);
  }

  /** Appends records as one batch, only if that lands at `expectedOffset` (decision 84), and waits until it is committed. */
  async append(entries: readonly Buffer[], expectedOffset: number): Promise<Result<void>> {
    const { platform, replicas } = this.context;
    const batches = encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: NO_EPOCH,
      timestamp: platform.clock.wallMs(),
      records: entries.map(decodeSchemaEntry),
    });
    const entry = { topicPartition: this.#topicPartition, batches, expectedOffset };
    const [outcome] = await new Promise<readonly AppendOutcome[]>((resolve) =>
      replicas.append(
        { acks: -1, timeoutMs: APPEND_TIMEOUT_MS, entries: [entry], onWork() {}, onWaiting() {} },
        resolve,
      ),
    );
    return outcome?.error === 'NONE' ? success(undefined) : this.#failure(outcome?.error);
  }

  async #addRecords(batch: BatchView, entries: Entries, slicer: TimeSlicer): Promise<Result<void>> {
    if (batch.header.isControl || batch.header.recordCount === 0) return success(undefined);
    const opened = await openStoredRecords(batch, this.context.platform.compressor);
    if (!opened.ok) return opened;
    const bytesMax = this.context.config.limits.backupSchemasBytesMax;
    try {
      // Any user who may write to the topic can send a small batch that has millions of records or headers.
      for (const { key, value } of lazyRecords(batch.header, opened.value)) {
        entries.memoryBytes += (key?.length ?? 0) + (value?.length ?? 0) + ENTRY_OVERHEAD_BYTES;
        if (entries.memoryBytes > bytesMax) {
          const message = `The records of topic '${this.#topicPartition.topic}' need more than ${bytesMax} bytes of memory, which is the limit for a backup.`;
          return failure('RECORD_LIST_TOO_LARGE', message);
        }
        entries.list.push(encodeSchemaEntry({ key, value }));
        if (slicer.isDue()) await slicer.pause();
      }
      return success(undefined);
    } catch (error) {
      if (error instanceof MalformedInput) return this.#failure('CORRUPT_MESSAGE');
      throw error;
    }
  }

  #failure(error: ErrorName = 'UNKNOWN_SERVER_ERROR'): Result<never> {
    return failure(error, `Failed to access topic '${this.#topicPartition.topic}': ${error}.`);
  }
}
