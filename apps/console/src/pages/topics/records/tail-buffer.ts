import type { Record as KafkaRecord, TailRecordsResponse } from '@milena/proto/admin/record';
import { BYTES_MAX, heldBytes, RECORDS_MAX } from './record-limits';
import type { RecordQuery } from './record-query';

/** A tail that receives more than this in one window jumps to the end of the topic instead of falling behind. */
export const WINDOW_MS = 1_000;
const WINDOW_RECORDS_MAX = 2_000;
const WINDOW_BYTES_MAX = 4 * 1024 * 1024;
/** The offsets of more partitions may exceed the gateway's limit on the size of a request. */
const RESUMED_PARTITIONS_MAX = 5_000;

/** What a tail has received so far. */
export interface TailView {
  /** The latest records, the last one received first. */
  readonly records: readonly KafkaRecord[];
  readonly received: number;
  /** Number of offsets that the tail has jumped over. */
  readonly skippedOffsets: bigint;
  /** Number of records that were too large for the filter. */
  readonly untested: number;
  readonly unavailablePartitions: readonly number[];
}

/** The latest records of a tail, bounded in number and bytes, and the positions from which its next stream reads. */
export class TailBuffer {
  /** Undefined until the first message. Each change replaces the object. */
  view: TailView | undefined;
  #isOverloaded = false;
  #window = { startMs: -Infinity, records: 0, bytes: 0 };
  readonly #nextOffsets = new Map<number, bigint>();
  /** The next offsets when the current stream was opened. Records below them have been received before. */
  #openedAt = new Map<number, bigint>();
  /** The partitions whose start offset the current stream has reported. */
  readonly #started = new Set<number>();

  /** Returns where a new stream starts: after the last message, or near the end if the tail cannot keep up. */
  open(): Partial<Pick<RecordQuery, 'start'>> & { startOffsets?: Record<number, bigint> } {
    const partitionCount = this.#nextOffsets.size;
    const jumps = this.#isOverloaded || partitionCount > RESUMED_PARTITIONS_MAX;
    this.#isOverloaded = false;
    this.#openedAt = new Map(this.#nextOffsets);
    this.#started.clear();
    if (!jumps) return { startOffsets: Object.fromEntries(this.#nextOffsets) };
    // Starting a little before the end shows the last records of a burst. They must fit into a window.
    const records = this.view?.records ?? [];
    const fitting = Math.floor(((WINDOW_BYTES_MAX / 2) * records.length) / (heldBytes(records) || 1) / partitionCount);
    const offsets = Math.max(1, Math.min(fitting, newestOffsets(partitionCount)));
    return { start: { position: { case: 'newest', value: BigInt(offsets) } } };
  }

  /** Adds a message of the current stream. Returns false if the caller must wait one window and open a new stream. */
  add(message: TailRecordsResponse, nowMs: number): boolean {
    const { records = [], received = 0, skippedOffsets = 0n, untested = 0 } = this.view ?? {};
    const fresh = message.records.filter(
      ({ partitionIndex = 0, offset = 0n }) => offset >= (this.#openedAt.get(partitionIndex) ?? 0n),
    );
    this.view = {
      records: bounded([...fresh.toReversed(), ...records]),
      received: received + fresh.length,
      skippedOffsets: skippedOffsets + this.#advance(message.nextOffsets),
      untested: untested + message.skippedRecordCount,
      unavailablePartitions: message.unavailablePartitionIndexes,
    };
    if (nowMs - this.#window.startMs >= WINDOW_MS) this.#window = { startMs: nowMs, records: 0, bytes: 0 };
    this.#window.records += fresh.length;
    this.#window.bytes += heldBytes(fresh);
    this.#isOverloaded ||= this.#window.records > WINDOW_RECORDS_MAX || this.#window.bytes > WINDOW_BYTES_MAX;
    return !this.#isOverloaded;
  }

  /** Notes the next offsets, and returns how many offsets lie between the previous stream and this one. */
  #advance(nextOffsets: TailRecordsResponse['nextOffsets']): bigint {
    let skipped = 0n;
    for (const [key, offset] of Object.entries(nextOffsets)) {
      const partition = Number(key);
      const openedAt = this.#openedAt.get(partition) ?? offset;
      if (!this.#started.has(partition) && offset > openedAt) skipped += offset - openedAt;
      this.#started.add(partition);
      this.#nextOffsets.set(partition, offset > openedAt ? offset : openedAt);
    }
    return skipped;
  }
}

function bounded(records: readonly KafkaRecord[]): readonly KafkaRecord[] {
  let bytes = 0;
  return records.slice(0, RECORDS_MAX).filter((record) => (bytes += heldBytes([record])) <= BYTES_MAX);
}

/** How many offsets at the end of each partition fill the view. At least two, as the last may be a transaction marker. */
function newestOffsets(partitionCount: number): number {
  return Math.max(2, Math.min(100, Math.floor(RECORDS_MAX / partitionCount)));
}
