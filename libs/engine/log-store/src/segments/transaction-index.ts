import { MalformedInput } from '@milena/bytes';
import type { Offset } from '@milena/model';
import type { Disk } from '@milena/platform';
import { BLOCK_ENTRIES, IndexFile } from './index-file';

const ENTRY_BYTES = 34;
const VERSION = 0;

/** A transaction index entry: one aborted transaction. */
export interface AbortedTransaction {
  readonly producerId: number;
  readonly firstOffset: Offset;
  /** Offset of the abort marker. */
  readonly lastOffset: Offset;
  /** The last stable offset after the abort marker. No later entry in the index has a first offset below it. */
  readonly lastStableOffset: Offset;
}

/** The aborted transactions that one transaction index contains for a range of offsets. */
export interface FoundAborted {
  readonly transactions: readonly AbortedTransaction[];
  /** False if later segments may contain abort markers for the range too. */
  readonly isComplete: boolean;
}

function entryIn(bytes: Buffer): AbortedTransaction {
  const int64At = (at: number): number => bytes.readInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4);
  return {
    producerId: int64At(2),
    firstOffset: int64At(10) as Offset,
    lastOffset: int64At(18) as Offset,
    lastStableOffset: int64At(26) as Offset,
  };
}

/** Decodes the entries in the content of a transaction index, one at a time. */
export function* entriesIn(bytes: Buffer): Generator<AbortedTransaction, undefined> {
  for (let at = 0; at < bytes.length; at += ENTRY_BYTES) yield entryIn(bytes.subarray(at));
}

function writeEntry(
  bytes: Buffer,
  { producerId, firstOffset, lastOffset, lastStableOffset }: AbortedTransaction,
): void {
  bytes.writeInt16BE(VERSION, 0);
  for (const [index, value] of [producerId, firstOffset, lastOffset, lastStableOffset].entries()) {
    bytes.writeInt32BE(Math.floor(value / 2 ** 32), 2 + index * 8);
    bytes.writeUInt32BE(value % 2 ** 32, 6 + index * 8);
  }
}

/**
 * The transactions whose abort markers are in one segment, in marker order (Kafka's `.txnindex`, KIP-98). The file
 * exists only if there is an entry.
 */
export class TransactionIndex {
  readonly file: IndexFile;
  readonly #scratch = Buffer.allocUnsafe(ENTRY_BYTES);
  /** No abort marker is above this offset, so a search beyond it need not read the file. */
  #lastOffsetMax = Infinity;

  constructor(
    disk: Disk,
    path: string,
    private readonly baseOffset: Offset,
  ) {
    this.file = new IndexFile(disk, path, ENTRY_BYTES);
  }

  /** The last entry, or undefined if the index is empty. */
  get last(): AbortedTransaction | undefined {
    const { entryCount } = this.file;
    return entryCount === 0 ? undefined : entryIn(this.file.read(entryCount - 1));
  }

  /** Whether all entries are complete, plausible and in order. */
  isSane(): boolean {
    if (!this.file.hasOnlyCompleteEntries()) return false;
    let before = -1;
    for (let index = 0; index < this.file.entryCount; index += 1) {
      const bytes = this.file.read(index);
      const { firstOffset, lastOffset, lastStableOffset } = entryIn(bytes);
      const isNext = lastOffset > before && lastOffset >= this.baseOffset;
      const isPossible = firstOffset >= 0 && firstOffset < lastOffset && lastStableOffset <= lastOffset + 1;
      if (bytes.readInt16BE(0) !== VERSION || !isNext || !isPossible) return false;
      before = lastOffset;
    }
    this.#lastOffsetMax = before;
    return true;
  }

  append(transaction: AbortedTransaction): void {
    writeEntry(this.#scratch, transaction);
    this.file.append(this.#scratch);
    this.#lastOffsetMax = transaction.lastOffset;
  }

  /** Replaces all entries with `transactions`, which are in marker order. */
  replaceAll(transactions: readonly AbortedTransaction[]): void {
    const entries = Buffer.allocUnsafe(transactions.length * ENTRY_BYTES);
    for (const [index, each] of transactions.entries()) writeEntry(entries.subarray(index * ENTRY_BYTES), each);
    this.file.replaceAll(entries);
    this.#lastOffsetMax = transactions.at(-1)?.lastOffset ?? -1;
  }

  /** The aborted transactions with records at or after `from` and before `upTo`. */
  find(from: Offset, upTo: Offset): FoundAborted {
    const transactions: AbortedTransaction[] = [];
    const first = this.countBelow(from);
    for (let index = first; index < this.file.entryCount; index += 1) {
      const entry = entryIn(this.file.read(index));
      if (entry.firstOffset < upTo) transactions.push(entry);
      if (entry.lastStableOffset >= upTo) return { transactions, isComplete: true };
    }
    return { transactions, isComplete: false };
  }

  /** Like `find`, but off the event loop. Rejects with MalformedInput if the file has lost entries. */
  async findAsync(from: Offset, upTo: Offset): Promise<FoundAborted> {
    const transactions: AbortedTransaction[] = [];
    const decode = (bytes: Buffer): AbortedTransaction => {
      const entry = entryIn(bytes);
      // Missing entries read as zeros, which would pass for an aborted transaction of producer 0.
      if (entry.lastOffset === 0)
        throw new MalformedInput(`the transaction index of segment ${this.baseOffset} is truncated`);
      return entry;
    };
    let index = (await this.file.lastWhereAsync((entry) => decode(entry).lastOffset < from)) + 1;
    while (index < this.file.entryCount) {
      const block = await this.file.readAsync(index, Math.min(BLOCK_ENTRIES, this.file.entryCount - index));
      for (let at = 0; at < block.length; at += ENTRY_BYTES, index += 1) {
        const entry = decode(block.subarray(at));
        if (entry.firstOffset < upTo) transactions.push(entry);
        if (entry.lastStableOffset >= upTo) return { transactions, isComplete: true };
      }
    }
    return { transactions, isComplete: false };
  }

  clear(): void {
    this.file.truncateEntries(0);
  }

  /** Counts the entries whose abort marker is below offset `at`. */
  countBelow(at: Offset): number {
    if (at > this.#lastOffsetMax) return this.file.entryCount;
    return this.file.lastWhere((entry) => entryIn(entry).lastOffset < at) + 1;
  }
}
