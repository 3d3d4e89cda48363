import { extendCrc32c, MalformedInput } from '@milena/bytes';
import { countLeading, countWhile, type Offset } from '@milena/model';
import { DiskError, type Disk } from '@milena/platform';
import { BLOCK_ENTRIES, IndexFile } from './index-file';
import { readAtStartup, type ReadSteps } from '../base/read-steps';

const ENTRY_BYTES = 34;
const VERSION = 0;
/** The content of a `.txncrc` file: the int32 number of entries, and their uint32 CRC-32C. */
const CHECKSUM_BYTES = 8;
/** The number of entries that the checksum of a corrupt index has, so that it matches no file. */
const CORRUPT_COUNT = -1;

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

/** The position of each field in an entry. */
const FIELD = { producerId: 2, firstOffset: 10, lastOffset: 18, lastStableOffset: 26 } as const;

function int64At(bytes: Buffer, at: number): Offset {
  return (bytes.readInt32BE(at) * 2 ** 32 + bytes.readUInt32BE(at + 4)) as Offset;
}

function entryIn(bytes: Buffer, at: number): AbortedTransaction {
  return {
    producerId: int64At(bytes, at + FIELD.producerId),
    firstOffset: int64At(bytes, at + FIELD.firstOffset),
    lastOffset: int64At(bytes, at + FIELD.lastOffset),
    lastStableOffset: int64At(bytes, at + FIELD.lastStableOffset),
  };
}

/** Counts the leading entries whose abort marker is below offset `at`. */
function countBelow(entries: Buffer, at: Offset): number {
  const lastOffsetOf = (index: number): Offset => int64At(entries, index * ENTRY_BYTES + FIELD.lastOffset);
  return countWhile(entries.length / ENTRY_BYTES, (index) => lastOffsetOf(index) < at);
}

/** Decodes the entries in the content of a transaction index, one at a time. */
export function* entriesIn(bytes: Buffer): Generator<AbortedTransaction, undefined> {
  for (let at = 0; at < bytes.length; at += ENTRY_BYTES) yield entryIn(bytes, at);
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

/** Thrown by a search in a transaction index whose file does not have the entries that were written. */
export class CorruptTransactionIndex extends MalformedInput {
  constructor(readonly baseOffset: Offset) {
    super(`the transaction index of segment ${baseOffset} is corrupt`);
  }
}

/** Describes the first `count` entries of an index. */
interface Prefix {
  readonly count: number;
  readonly crc: number;
  /** The lowest first offset. */
  readonly firstOffset: number;
  /** Offset of the last abort marker. */
  readonly lastOffset: number;
}

const NO_ENTRIES: Prefix = { count: 0, crc: 0, firstOffset: Infinity, lastOffset: -1 };

/** The entries that a truncation retains; undefined if the index is corrupt where it is cut. */
export type RetainedAborted = Prefix | undefined;

function extended(prefix: Prefix, entries: Buffer): Prefix {
  if (entries.length === 0) return prefix;
  let { firstOffset } = prefix;
  for (let at = 0; at < entries.length; at += ENTRY_BYTES)
    firstOffset = Math.min(firstOffset, int64At(entries, at + FIELD.firstOffset));
  const lastOffset = int64At(entries, entries.length - ENTRY_BYTES + FIELD.lastOffset);
  const count = prefix.count + entries.length / ENTRY_BYTES;
  return { count, crc: extendCrc32c(prefix.crc, entries), firstOffset, lastOffset };
}

/** Adds the entries with records in [from, upTo) to `found`. Returns true if no later entry can have such records. */
function collect(
  entries: Buffer,
  { from, upTo }: { from: Offset; upTo: Offset },
  found: AbortedTransaction[],
): boolean {
  for (let at = countBelow(entries, from) * ENTRY_BYTES; at < entries.length; at += ENTRY_BYTES) {
    const entry = entryIn(entries, at);
    if (entry.firstOffset < upTo) found.push(entry);
    if (entry.lastStableOffset >= upTo) return true;
  }
  return false;
}

/**
 * The transactions whose abort markers are in one segment, in marker order (Kafka's `.txnindex`, KIP-98). The file
 * exists only if there is an entry.
 *
 * Kafka's format has no checksum (decision 100). Every read is therefore verified against a CRC in memory, and `seal`
 * stores that CRC in a `.txncrc` file for the next start.
 */
export class TransactionIndex {
  readonly file: IndexFile;
  readonly checksumFile: IndexFile;
  /** Called when entries are removed or replaced. */
  onRewritten: (() => void) | undefined;
  readonly #scratch = Buffer.allocUnsafe(ENTRY_BYTES);
  /** The entries up to the end of each block. All blocks but the last have BLOCK_ENTRIES entries. */
  #blocks: Prefix[] = [];
  /** Whether the right entries are unknown, so that `#blocks` cannot verify a read. */
  #isCorrupt = false;
  /** Whether a read has failed because the file is gone or has a bad sector. */
  #isUnreadable = false;
  /** The content of the checksum file: empty if it is incomplete, and undefined if it has none. */
  #sealed: Buffer | undefined;

  /** Reads and verifies the files. An index without a checksum, as Kafka writes it, only has to be plausible. */
  constructor(
    private readonly disk: Disk,
    pathOf: (kind: 'txnindex' | 'txncrc') => string,
    private readonly baseOffset: Offset,
  ) {
    this.file = new IndexFile(disk, pathOf('txnindex'), ENTRY_BYTES);
    this.checksumFile = new IndexFile(disk, pathOf('txncrc'), CHECKSUM_BYTES);
    try {
      const { checksumFile } = this;
      if (checksumFile.entryCount > 0) this.#sealed = readAtStartup(checksumFile.read(0));
      else if (!checksumFile.hasOnlyCompleteEntries()) this.#sealed = Buffer.alloc(0);
      this.#isCorrupt = !this.#load() || this.#sealed?.equals(this.#checksum()) === false;
    } catch (error) {
      this.#readFailed(error);
      this.#isCorrupt = true;
    }
  }

  /** Reads all entries. Returns whether they are complete, plausible and in order. */
  #load(): boolean {
    const { file } = this;
    let before = this.baseOffset - 1;
    for (let index = 0; index < file.entryCount; index += BLOCK_ENTRIES) {
      const entries = readAtStartup(file.read(index, Math.min(BLOCK_ENTRIES, file.entryCount - index)));
      for (let at = 0; at < entries.length; at += ENTRY_BYTES) {
        const { firstOffset, lastOffset, lastStableOffset } = entryIn(entries, at);
        const isPossible = firstOffset >= 0 && firstOffset < lastOffset && lastStableOffset <= lastOffset + 1;
        if (entries.readInt16BE(at) !== VERSION || lastOffset <= before || !isPossible) return false;
        before = lastOffset;
      }
      this.#added(entries);
    }
    return file.hasOnlyCompleteEntries();
  }

  get #all(): Prefix {
    return this.#blocks.at(-1) ?? NO_ENTRIES;
  }

  /** Records new entries, which must fit into the last block or begin the next one. */
  #added(entries: Buffer): void {
    const before = this.#all;
    this.#blocks[Math.floor(before.count / BLOCK_ENTRIES)] = extended(before, entries);
  }

  #checksum(): Buffer {
    const checksum = Buffer.allocUnsafe(CHECKSUM_BYTES);
    checksum.writeInt32BE(this.#isCorrupt ? CORRUPT_COUNT : this.#all.count, 0);
    checksum.writeUInt32BE(this.#all.crc, 4);
    return checksum;
  }

  /** Writes the checksum file, unless it is current or the index has never had an entry. Throws DiskError. */
  seal(): void {
    const checksum = this.#checksum();
    if (checksum.equals(this.#sealed ?? Buffer.alloc(CHECKSUM_BYTES))) return;
    this.checksumFile.replaceAll(checksum);
    this.#sealed = checksum;
  }

  /** Continues with what `former` knows about the same files, and restores a deleted checksum file. Throws DiskError. */
  takeOver(former: TransactionIndex): void {
    this.#blocks = [...former.#blocks];
    this.#isCorrupt = former.#isCorrupt;
    this.#sealed = former.#sealed;
    this.onRewritten?.();
    if (this.checksumFile.entryCount > 0) return;
    this.#sealed = undefined;
    this.seal();
  }

  /** Whether the start or a truncation has found the index corrupt, and it has not been rebuilt since. */
  get isCorrupt(): boolean {
    return this.#isCorrupt;
  }

  /** No transaction of this index has a record below this offset. */
  get firstOffset(): number {
    return this.#isCorrupt ? -1 : this.#all.firstOffset;
  }

  /** Reads the last entry; undefined if the index is empty. */
  *last(): ReadSteps<AbortedTransaction | undefined> {
    const { entryCount } = this.file;
    return entryCount === 0 ? undefined : entryIn(yield* this.file.read(entryCount - 1), 0);
  }

  append(transaction: AbortedTransaction): void {
    writeEntry(this.#scratch, transaction);
    this.file.append(this.#scratch);
    this.#added(this.#scratch);
  }

  /** Replaces all entries with `transactions`, which are in marker order. */
  replaceAll(transactions: readonly AbortedTransaction[]): void {
    const entries = Buffer.allocUnsafe(transactions.length * ENTRY_BYTES);
    for (const [index, each] of transactions.entries()) writeEntry(entries.subarray(index * ENTRY_BYTES), each);
    if (this.#isUnreadable) {
      this.disk.removeFile(this.file.path);
      this.file.reopen(this.file.path);
      this.#isUnreadable = false;
    }
    this.file.replaceAll(entries);
    this.#blocks = [];
    this.#isCorrupt = false;
    const blockBytes = BLOCK_ENTRIES * ENTRY_BYTES;
    for (let at = 0; at < entries.length; at += blockBytes) this.#added(entries.subarray(at, at + blockBytes));
    this.onRewritten?.();
  }

  /** The aborted transactions with records at or after `from` and before `upTo`. Throws CorruptTransactionIndex. */
  *find(from: Offset, upTo: Offset): ReadSteps<FoundAborted> {
    const transactions: AbortedTransaction[] = [];
    const { rewrites } = this.file;
    for (let block = this.#blockWith(from); block < this.#blocks.length; block += 1) {
      const entries = yield* this.#read(block);
      if (this.file.rewrites !== rewrites) return yield* this.find(from, upTo);
      if (entries === undefined) throw new CorruptTransactionIndex(this.baseOffset);
      if (collect(entries, { from, upTo }, transactions)) return { transactions, isComplete: true };
    }
    return { transactions, isComplete: false };
  }

  /** Whether the file has the entries that were written. Reads all of it. */
  *isIntact(): ReadSteps<boolean> {
    const { rewrites } = this.file;
    for (let block = 0; block < this.#blocks.length; block += 1)
      if ((yield* this.#read(block, { skipsCopy: true })) === undefined)
        return this.file.rewrites !== rewrites && (yield* this.isIntact());
    return !this.#isCorrupt;
  }

  /** Returns the first block with an abort marker at or after offset `at`, or else the number of blocks. */
  #blockWith(at: Offset): number {
    if (this.#isCorrupt) throw new CorruptTransactionIndex(this.baseOffset);
    return countLeading(this.#blocks, ({ lastOffset }) => lastOffset < at);
  }

  #bounds(block: number): readonly [before: Prefix, after: Prefix] {
    return [this.#blocks[block - 1] ?? NO_ENTRIES, this.#blocks[block] ?? NO_ENTRIES];
  }

  /** Returns undefined if the block is corrupt, or was rewritten during the read. */
  *#read(block: number, options?: { readonly skipsCopy: boolean }): ReadSteps<Buffer | undefined> {
    const [before, after] = this.#bounds(block);
    try {
      const entries = yield* this.file.read(before.count, after.count - before.count, options);
      if (extendCrc32c(before.crc, entries) === after.crc) return entries;
    } catch (error) {
      this.#readFailed(error);
    }
    return undefined;
  }

  /** Throws `error` again, unless a new file would end it. */
  #readFailed(error: unknown): void {
    if (!(error instanceof DiskError && ['EIO', 'ENOENT'].includes(error.code))) throw error;
    this.#isUnreadable = true;
  }

  /** Finds the entries whose abort marker is below offset `at`, for `truncate`. */
  *prefixBelow(at: Offset): ReadSteps<RetainedAborted> {
    const ifCorrupt = at <= this.baseOffset ? NO_ENTRIES : undefined;
    if (this.#isCorrupt) return ifCorrupt;
    const block = this.#blockWith(at);
    if (block === this.#blocks.length) return this.#all;
    const [before] = this.#bounds(block);
    const entries = yield* this.#read(block);
    return entries === undefined
      ? ifCorrupt
      : extended(before, entries.subarray(0, countBelow(entries, at) * ENTRY_BYTES));
  }

  /** Truncates the index without a read. */
  truncate(retained: RetainedAborted): void {
    const prefix = retained ?? NO_ENTRIES;
    this.file.truncateEntries(prefix.count);
    this.#blocks.length = Math.floor(prefix.count / BLOCK_ENTRIES);
    if (prefix.count % BLOCK_ENTRIES > 0) this.#blocks.push(prefix);
    this.#isCorrupt = retained === undefined;
    this.onRewritten?.();
  }

  clear(): void {
    this.truncate(NO_ENTRIES);
  }
}
