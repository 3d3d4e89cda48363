import { crc32c } from '@milena/bytes';
import { NO_PRODUCER_ID } from '@milena/model';
import { readTransactionMarker, type BatchHeader, type BatchView, type LogRecord } from '@milena/record-batch';
import type { BatchPair } from './pair-batches';

const DIFFERENCES_MAX = 100;
/** Unresolved records travel in every request and response. Beyond this number they count as missing. */
const UNRESOLVED_MAX = 50_000;

/** The header fields that compaction does not change. */
const IDENTITY = [
  'lastOffset',
  'partitionLeaderEpoch',
  'producerId',
  'producerEpoch',
  'baseSequence',
  'isTransactional',
  'isControl',
] as const satisfies readonly (keyof BatchHeader)[];

interface Difference {
  /** `missing`: only the source has the offsets. `extra`: only the mirror has them. */
  readonly kind: 'missing' | 'extra' | 'different';
  readonly startOffset: number;
  endOffset: number;
}

interface UnresolvedRecord {
  readonly offset: number;
  readonly keyChecksum: number;
  /** The producer of the record's transaction while that is open; otherwise -1. */
  readonly producerId: number;
}

export interface PartitionComparisonOptions {
  /** Whether the topic's `cleanup.policy` includes `compact`. */
  readonly isCompacted: boolean;
  /** The mirror's own log cleaner may have removed records below this offset. */
  readonly mirrorCleanOffset: number;
  /** `unresolved` of the comparison of the preceding offsets. */
  readonly unresolved: readonly UnresolvedRecord[];
}

/**
 * Compares the batches of a mirror partition with those of its source, in offset order.
 *
 * Batches must be equal byte for byte, unless the topic is compacted. The source may then have removed records that the
 * mirror has. The mirror may lack records too, because the source's replicas compact independently, and it may have
 * fetched from another one. Such a record is unresolved until a later record has its key, or its transaction aborts.
 */
export class PartitionComparison {
  equalBatchCount = 0;
  equalBytes = 0;
  compactedBatchCount = 0;
  readonly differences: Difference[] = [];
  /** By key checksum. A collision can hide one missing record in billions, and never reports a false one. */
  readonly #unresolved: Map<number, UnresolvedRecord>;

  constructor(private readonly options: PartitionComparisonOptions) {
    this.#unresolved = new Map(options.unresolved.map((record) => [record.keyChecksum, record]));
  }

  get unresolved(): readonly UnresolvedRecord[] {
    return [...this.#unresolved.values()];
  }

  /** Whether `add` needs the decoded records of this pair. Batches that are equal are rarely decompressed. */
  needsRecords(pair: BatchPair): boolean {
    if (!this.options.isCompacted || pair.source === undefined) return false;
    return this.#unresolved.size > 0 || (!isEqual(pair) && !this.#isCleanedHere(pair));
  }

  /** Takes note of the source's offsets below the mirror's log start. In a compacted topic, they may hold live keys. */
  addSkipped(startOffset: number, endOffset: number): void {
    if (this.options.isCompacted && startOffset < endOffset) this.#report({ kind: 'missing', startOffset, endOffset });
  }

  /** Compares the next pair. `records` are those of its batches if `needsRecords`, and otherwise empty. */
  add(pair: BatchPair, records: Readonly<Record<keyof BatchPair, readonly LogRecord[]>>): void {
    const { source, mirror } = pair;
    if (source !== undefined && this.#unresolved.size > 0) this.#resolve(source, records.source);
    if (isEqual(pair)) {
      this.equalBatchCount += 1;
      this.equalBytes += source?.bytes.length ?? 0;
    } else if (this.options.isCompacted && isSameBatch(pair) && this.#isExplained(source?.header, records)) {
      this.compactedBatchCount += 1;
    } else {
      const { baseOffset = 0, nextOffset = 0 } = (source ?? mirror)?.header ?? {};
      const kind = source === undefined ? 'extra' : mirror === undefined ? 'missing' : 'different';
      this.#report({ kind, startOffset: baseOffset, endOffset: nextOffset });
    }
  }

  /** Reports the records that nothing has explained. Call it at the end of the partition. */
  finish(): void {
    const offsets = this.unresolved.map(({ offset }) => offset).sort((left, right) => left - right);
    for (const offset of offsets) this.#report({ kind: 'missing', startOffset: offset, endOffset: offset + 1 });
    this.#unresolved.clear();
  }

  #isCleanedHere({ source, mirror }: BatchPair): boolean {
    // A batch that both sides have is still compared record by record.
    return mirror === undefined && (source?.header.baseOffset ?? 0) < this.options.mirrorCleanOffset;
  }

  #isExplained(header: BatchHeader | undefined, records: Parameters<PartitionComparison['add']>[1]): boolean {
    if (header === undefined) return true;
    const mirrored = new Map(records.mirror.map((record) => [record.offset, record]));
    return records.source.every((record) => {
      const copy = mirrored.get(record.offset);
      if (copy !== undefined) return isSameRecord(record, copy);
      // Compaction removes markers, tombstones and records without a key although nothing follows them.
      const { offset, key, value } = record;
      if (header.isControl || key === null || value === null || offset < this.options.mirrorCleanOffset) return true;
      if (this.#unresolved.size >= UNRESOLVED_MAX) return false;
      const keyChecksum = crc32c(key);
      const producerId = header.isTransactional ? header.producerId : NO_PRODUCER_ID;
      this.#unresolved.set(keyChecksum, { offset, keyChecksum, producerId });
      return true;
    });
  }

  #resolve({ header, bytes }: BatchView, records: readonly LogRecord[]): void {
    if (!header.isControl) {
      for (const { key } of records) if (key !== null) this.#unresolved.delete(crc32c(key));
      return;
    }
    const isAborted = records.length > 0 && readTransactionMarker(bytes)?.outcome === 'abort';
    for (const record of this.#unresolved.values()) {
      if (record.producerId !== header.producerId) continue;
      if (isAborted) this.#unresolved.delete(record.keyChecksum);
      else this.#unresolved.set(record.keyChecksum, { ...record, producerId: NO_PRODUCER_ID });
    }
  }

  #report(difference: Difference): void {
    const last = this.differences.at(-1);
    if (last?.kind === difference.kind && last.endOffset === difference.startOffset)
      last.endOffset = difference.endOffset;
    else if (this.differences.length < DIFFERENCES_MAX) this.differences.push(difference);
  }
}

function isEqual({ source, mirror }: BatchPair): boolean {
  return source !== undefined && mirror?.bytes.equals(source.bytes) === true;
}

function isSameBatch({ source, mirror }: BatchPair): boolean {
  if (source === undefined || mirror === undefined) return true;
  return IDENTITY.every((field) => source.header[field] === mirror.header[field]);
}

function isSameRecord(left: LogRecord, right: LogRecord): boolean {
  const isSame = (one: Buffer | null, other: Buffer | null = null) =>
    one === null || other === null ? one === other : one.equals(other);
  return (
    left.timestamp === right.timestamp &&
    isSame(left.key, right.key) &&
    isSame(left.value, right.value) &&
    left.headers.length === right.headers.length &&
    left.headers.every(({ key, value }, at) => key === right.headers[at]?.key && isSame(value, right.headers[at].value))
  );
}
