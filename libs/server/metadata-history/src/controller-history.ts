import { MalformedInput } from '@milena/bytes';
import {
  describeHistoryRpc,
  readHistoryRpc,
  readHistorySnapshotRpc,
  type RetainedHistory,
  type Rpc,
} from '@milena/cluster-protocol';
import { UnsupportedMetadataRecord } from '@milena/metadata';
import { failure, offset, success, type OffsetAndEpoch, type Result } from '@milena/model';
import { TimeSlicer, type Platform } from '@milena/platform';
import { batchRecords, type StoredRecord } from '@milena/raft-driver';
import { BATCH_HEADER_BYTES, batchesOf, readBatchHeader } from '@milena/record-batch';

/** Offsets that the first backward read covers. The span then adapts to the size of the records. */
const FIRST_SPAN = 256;

export interface ControllerHistoryOptions {
  readonly platform: Pick<Platform, 'clock' | 'timers'>;
  readonly send: <Request, Response>(rpc: Rpc<Request, Response>, request: Request) => Promise<Result<Response>>;
}

/** Receives the next record. Returning false ends the scan before this record. */
type Visit = (stored: StoredRecord) => boolean | Promise<boolean>;

/** A range of offsets, `end` exclusive, and the number of reads of 256 KiB after which a scan stops early. */
interface ScanRange {
  readonly start: number;
  readonly end: number;
  readonly readsMax: number;
}

/**
 * Reads the committed metadata log from a controller, one chunk at a time, and decodes it in time slices. Methods fail
 * with the controller's error, or with CORRUPT_MESSAGE.
 */
export class ControllerHistory {
  readonly #slicer: TimeSlicer;

  constructor(private readonly options: ControllerHistoryOptions) {
    this.#slicer = new TimeSlicer(options.platform);
  }

  /** Describes the retained log. `timeMs`, since the Unix epoch, is looked up in it. */
  describe(timeMs?: number): Promise<Result<RetainedHistory>> {
    return this.options.send(describeHistoryRpc, timeMs);
  }

  /** Visits a range in offset order, up to the high watermark. Returns the first offset that was not visited. */
  async forwards({ start, end, readsMax }: ScanRange, visit: Visit): Promise<Result<number>> {
    let next = start;
    for (let reads = 0; next < end && reads < readsMax; reads++) {
      const records = await this.#read(next, end);
      if (!records.ok) return records;
      const count = await this.#visit(records.value, visit);
      if (!count.ok) return count;
      next += count.value;
      if (count.value === 0 || count.value < records.value.length) break;
    }
    return success(next);
  }

  /** Visits a range from its end to its start. Returns the end of the part that was not visited. */
  async backwards({ start, end, readsMax }: ScanRange, visit: Visit): Promise<Result<number>> {
    let rest = end;
    let span = FIRST_SPAN;
    for (let reads = 0; rest > start && reads < readsMax; reads++) {
      const from = Math.max(start, rest - span);
      const records = await this.#read(from, rest);
      if (!records.ok) return records;
      const { length } = records.value;
      if (length === 0) return failure('NOT_CONTROLLER', `the controller has not caught up to offset ${from}; retry`);
      if (from + length < rest) {
        // One read did not reach the end of the span.
        span = Math.ceil((rest - from) / 4);
        continue;
      }
      const count = await this.#visit(records.value.toReversed(), visit);
      if (!count.ok) return count;
      rest -= count.value;
      if (count.value < length) break;
      span = Math.ceil(span * 1.5);
    }
    return success(rest);
  }

  /** Visits the records of a snapshot, if one is given, and then those of the log from there to `end`. */
  async replay(base: OffsetAndEpoch | undefined, end: number, visit: Visit): Promise<Result<unknown>> {
    const loaded = base === undefined ? success(undefined) : await this.#snapshot(base, visit);
    if (!loaded.ok) return loaded;
    let isStopped = false;
    const range = { start: base?.offset ?? 0, end, readsMax: Infinity };
    const next = await this.forwards(range, async (stored) => !(isStopped = !(await visit(stored))));
    if (!next.ok || next.value >= end || isStopped) return next;
    return failure('NOT_CONTROLLER', `the controller has not caught up to offset ${next.value}; retry`);
  }

  async #snapshot(id: OffsetAndEpoch, visit: Visit): Promise<Result<unknown>> {
    let pending: Buffer = Buffer.alloc(0);
    for (let position = 0, source: number | undefined; ;) {
      const read = await this.options.send(readHistorySnapshotRpc, { id, position });
      if (!read.ok) return read;
      const { chunk, nodeId } = read.value;
      if ((source ??= nodeId) !== nodeId) return failure('NOT_CONTROLLER', 'the active controller changed; retry');
      if (chunk.length === 0) return pending.length === 0 ? read : corrupt('a snapshot is truncated');
      position += chunk.length;
      const bytes = Buffer.concat([pending, chunk]);
      const records = await decoding(async () => {
        const length = completeLength(bytes);
        pending = bytes.subarray(length);
        return this.#split(bytes.subarray(0, length), id);
      });
      const visited = records.ok ? await this.#visit(records.value, visit) : records;
      if (!visited.ok) return visited;
    }
  }

  async #read(from: number, end: number): Promise<Result<readonly StoredRecord[]>> {
    const read = await this.options.send(readHistoryRpc, offset(from));
    if (!read.ok) return read;
    const bytes = Buffer.from(read.value.buffer, read.value.byteOffset, read.value.length);
    return decoding(async () =>
      (await this.#split(bytes, undefined, end)).filter((each) => each.offset >= from && each.offset < end),
    );
  }

  async #split(bytes: Buffer, snapshot: OffsetAndEpoch | undefined, end = Infinity): Promise<StoredRecord[]> {
    const batches: (readonly StoredRecord[])[] = [];
    for (const view of batchesOf(bytes)) {
      if (view.header.baseOffset >= end) break;
      batches.push(batchRecords(view, snapshot));
      if (this.#slicer.isDue()) await this.#slicer.pause();
    }
    return batches.flat();
  }

  /** Returns the number of records that `visit` accepted. */
  #visit(records: readonly StoredRecord[], visit: Visit): Promise<Result<number>> {
    return decoding(async () => {
      for (const [index, stored] of records.entries()) {
        if (!(await visit(stored))) return index;
        if (this.#slicer.isDue()) await this.#slicer.pause();
      }
      return records.length;
    });
  }
}

/** The length of the complete batches at the start of `bytes`. */
function completeLength(bytes: Buffer): number {
  let length = 0;
  while (length + BATCH_HEADER_BYTES <= bytes.length) {
    const next = length + readBatchHeader(bytes, length).sizeInBytes;
    if (next > bytes.length) break;
    length = next;
  }
  return length;
}

async function decoding<T>(decode: () => Promise<T>): Promise<Result<T>> {
  try {
    return success(await decode());
  } catch (error) {
    if (error instanceof UnsupportedMetadataRecord) return failure('UNSUPPORTED_VERSION', error.message);
    if (error instanceof MalformedInput) return corrupt(error.message);
    throw error;
  }
}

function corrupt(reason: string): ReturnType<typeof failure> {
  return failure('CORRUPT_MESSAGE', `the controller's metadata log is corrupt: ${reason}`);
}
