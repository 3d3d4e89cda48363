import { DiskError } from '@milena/platform';
import { clampTimestamp } from '@milena/record-batch';
import type { IndexFile } from '../segments/index-file';
import type { IntactBatch, SegmentReader } from './segment-reader';

/** Compares the offset index and the time index of a closed segment with its batches, which it must see in order. */
export class IndexCheck {
  #offsetAt = 0;
  #timeAt = 0;
  #maxTimestamp = -1;

  private constructor(
    private readonly reader: SegmentReader,
    private readonly offsets: Buffer,
    private readonly times: Buffer,
  ) {}

  static async open(reader: SegmentReader): Promise<IndexCheck> {
    const { offsetIndex, timeIndex } = reader.segment;
    return new IndexCheck(reader, await readIndex(reader, offsetIndex.file), await readIndex(reader, timeIndex.file));
  }

  /** Steps over the entries that describe this batch. An entry that describes no batch is never passed. */
  visit({ header, position }: IntactBatch): void {
    const { offsets, times } = this;
    const { baseOffset } = this.reader.segment;
    const isIndexed =
      this.#offsetAt < offsets.length &&
      offsets.readInt32BE(this.#offsetAt) === header.lastOffset - baseOffset &&
      offsets.readInt32BE(this.#offsetAt + 4) === position;
    if (isIndexed) this.#offsetAt += 8;
    if (header.recordCount === 0 || header.maxTimestamp <= this.#maxTimestamp) return;
    this.#maxTimestamp = header.maxTimestamp;
    if (this.#timeAt === times.length || clampTimestamp(times.readBigInt64BE(this.#timeAt)) !== header.maxTimestamp)
      return;
    const at = baseOffset + times.readInt32BE(this.#timeAt + 8);
    if (at >= header.baseOffset && at <= header.lastOffset) this.#timeAt += 12;
  }

  /** Whether every entry matched a batch, and the segment knows its largest timestamp. Valid after the last batch. */
  get isIntact(): boolean {
    const isComplete = this.#offsetAt === this.offsets.length && this.#timeAt === this.times.length;
    return isComplete && this.#maxTimestamp === this.reader.segment.maxTimestamp;
  }
}

/** Reads all entries of an index. Entries that cannot be read are returned as bytes that match no batch. */
export async function readIndex(reader: SegmentReader, { path, entryCount, entryBytes }: IndexFile): Promise<Buffer> {
  reader.check();
  const entries = Buffer.alloc(entryCount * entryBytes, 0xff);
  if (entryCount === 0) return entries;
  try {
    const file = reader.log.options.disk.open(path, { readOnly: true });
    await file.read(entries, 0).finally(() => file.close());
  } catch (error) {
    if (!(error instanceof DiskError && ['EIO', 'ENOENT'].includes(error.code))) throw error;
    entries.fill(0xff);
  }
  return entries;
}
