import { MalformedInput } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { BATCH_HEADER_BYTES, batchesOf, STORED_RECORDS_BYTES_MAX, type BatchHeader } from '@milena/record-batch';
import { awaitWrites } from '../state/await-writes';
import { findBoundary } from '../reads/find-boundary';
import { readVerified } from '../reads/read-verified';
import { viewOf } from '../reads/run-read';
import type { LogState } from '../state/log-state';
import type { LogSegment } from '../segments/log-segment';
import { awaitSteps, type ReadSteps } from '../base/read-steps';
import type { CompactionRequest } from './compaction-request';

/** Decompressed bytes that compaction processes between two pauses: about 1 to 2 ms of work. */
const SLICE_BYTES = 256 * 1024;

/** Thrown inside a compaction when it is cancelled or the log has changed meanwhile. */
export class CompactionInterrupted extends Error {
  override readonly name = 'CompactionInterrupted';
}

/** A complete, verified batch. Its buffers are valid only until the visitor returns. */
export interface StoredBatch {
  readonly header: BatchHeader;
  readonly bytes: Buffer;
  /** The records of the batch, decompressed. */
  readonly records: Buffer;
}

/**
 * Runs one compaction in time slices. After each pause and each read, it checks that the segments being read are unchanged and still
 * in the log, and otherwise throws CompactionInterrupted before accessing them again.
 */
export class CompactionRun {
  bytesRead = 0;
  bytesWritten = 0;
  #reported = 0;
  /** Bytes processed since the last pause. Small segments share a slice. */
  #sliceBytes = 0;
  /** Reused for all reads. */
  #buffer = Buffer.alloc(0);
  readonly #truncations: number;

  constructor(
    readonly log: LogState,
    readonly request: CompactionRequest,
    private readonly isOpen: () => boolean,
  ) {
    this.#truncations = log.truncations;
  }

  /** Adds `bytes` to the current slice. Returns true when compaction must pause to let other work run. */
  #isSliceOver(bytes: number): boolean {
    this.#sliceBytes += bytes;
    return this.#sliceBytes >= SLICE_BYTES;
  }

  async #pause(segment: LogSegment): Promise<void> {
    const bytes = this.bytesRead + this.bytesWritten - this.#reported;
    this.#reported += bytes;
    this.#sliceBytes = 0;
    await awaitWrites(this.log);
    if (!(await this.request.pause(bytes))) throw new CompactionInterrupted('compaction was cancelled');
    this.check([segment]);
  }

  /**
   * Throws CompactionInterrupted if the log was truncated or closed, or if one of `segments` has left the log or is known
   * to be corrupt.
   */
  check(segments: readonly LogSegment[]): void {
    const { log } = this;
    const isUsable = (segment: LogSegment) => log.segments.all.includes(segment) && segment.corruptRanges.length === 0;
    const isSame = log.truncations === this.#truncations && segments.every(isUsable);
    // Stale transaction indexes would make aborted records look committed.
    if (!isSame || log.staleState.offset !== undefined || !this.isOpen())
      throw new CompactionInterrupted('the log changed during compaction');
  }

  /** Runs a read of `segments` in the queue of the log directory. A change of the log overrides its outcome. */
  async read<T>(segments: readonly LogSegment[], steps: ReadSteps<T>): Promise<T> {
    try {
      return await this.log.reads.run(() => {
        this.check(segments);
        return awaitSteps(steps);
      });
    } finally {
      this.check(segments);
    }
  }

  /**
   * Visits a segment's batches, starting with the one that contains `from`, until `visit` returns false. Rejects with
   * CorruptBatch, MalformedInput, DiskError or CompactionInterrupted.
   */
  async visitBatches(
    segment: LogSegment,
    from: Offset,
    visit: (batch: StoredBatch) => boolean | Promise<boolean>,
  ): Promise<void> {
    this.check([segment]);
    const view = viewOf(this.log, segment);
    const limits = { maxBytes: SLICE_BYTES, allocate: (bytes: number) => this.#allocate(bytes) };
    for (let start = await this.read([segment], findBoundary(view, from)); start.position < view.size;) {
      const chunk = await this.read([segment], readVerified(view, start, limits));
      for (const { header, bytes } of batchesOf(chunk.bytes)) {
        if (header.nextOffset <= from) continue;
        this.bytesRead += bytes.length;
        const opened = this.#open(header, bytes);
        const records = opened instanceof Promise ? await this.#awaited(segment, opened) : opened;
        const visited = visit({ header, bytes, records });
        if (!(visited instanceof Promise ? await this.#awaited(segment, visited) : visited)) return;
        if (this.#isSliceOver(Math.max(bytes.length, records.length))) await this.#pause(segment);
      }
      start = chunk.end;
    }
  }

  #allocate(bytes: number): Buffer {
    if (this.#buffer.length < bytes) this.#buffer = Buffer.allocUnsafe(bytes);
    return this.#buffer;
  }

  /** Awaits `value`, then checks that `segment` is still in the log. */
  async #awaited<T>(segment: LogSegment, value: Promise<T>): Promise<T> {
    const settled = await value;
    this.check([segment]);
    return settled;
  }

  #open({ compression, baseOffset, recordCount }: BatchHeader, batch: Buffer): Buffer | Promise<Buffer> {
    const records = batch.subarray(BATCH_HEADER_BYTES);
    if (compression === 'none' || recordCount === 0) return records;
    const opened = this.request.compressor.decompress(compression, records, STORED_RECORDS_BYTES_MAX);
    const checked = (found: Awaited<typeof opened>): Buffer => {
      if (Buffer.isBuffer(found)) return found;
      throw new MalformedInput(`cannot decompress the batch at offset ${baseOffset}: ${found}`);
    };
    return opened instanceof Promise ? opened.then(checked) : checked(opened);
  }
}
