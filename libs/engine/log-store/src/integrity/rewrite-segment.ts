import { LARGE_BYTES } from '@milena/bytes';
import { NO_TIMESTAMP, type Offset } from '@milena/model';
import { DiskError } from '@milena/platform';
import type { BatchHeader, BatchView } from '@milena/record-batch';
import { awaitWrites } from '../state/await-writes';
import { LogSegment, type SegmentBatch } from '../segments/log-segment';
import { failLogOnError } from '../changes/truncate-log';
import type { CorruptRange } from '../segments/corrupt-range';
import { fetchCopy, type CopySource, type WantedCopy } from './fetch-copy';
import { CHUNK_BYTES, ScanInterrupted, type SegmentReader } from './segment-reader';
import { walkSegment } from './walk-segment';

/** Suffix of the files of a segment while a repair writes them. Startup deletes `.tmp` files. */
const REPAIRED = '.repaired.tmp';
/** The transaction index holds offsets, which a repair does not change. `rebuildDerivedState` corrects its entries. */
const KINDS = ['index', 'timeindex', 'log'] as const;

/** Bytes of a segment to replace with batches from other replicas. */
export interface Replacement {
  readonly position: number;
  readonly bytes: number;
  readonly wanted: WantedCopy;
  /** The size that the copy must have: because that proves it right, or because free space is needed for it. */
  readonly copyBytes?: number | undefined;
  /** Whether it replaces only the start of a corrupt range. */
  readonly isPartial?: boolean;
}

/**
 * Writes a new file for a closed segment, with new indexes and with `replacements` applied, and renames it over the
 * old one. A crash leaves the old or the new log file, each with either indexes, which are verified before use. The
 * corrupt bytes that are replaced are first saved as `.quarantined` files; other corrupt ranges are copied unchanged.
 * Rejects with ScanInterrupted or DiskError; the log is then unchanged, or marked as failed if a rename failed.
 */
export async function rewriteSegment(
  reader: SegmentReader,
  replacements: readonly Replacement[],
  sources: readonly CopySource[],
): Promise<void> {
  const { log, segment } = reader;
  const { disk, dir } = log.options;
  const discard = (): void => KINDS.forEach((kind) => disk.removeFile(`${segment.path(kind)}${REPAIRED}`));
  reader.check();
  discard();
  // Every retry would otherwise fill the disk again, and make appends fail.
  const neededBytes = replacements.reduce((sum, { bytes, copyBytes = bytes }) => sum + copyBytes - bytes, segment.size);
  if (disk.space(dir).freeBytes < neededBytes) throw new DiskError('ENOSPC', segment.path('log'), 'rewrite');
  const writer = new SegmentWriter(reader);
  try {
    try {
      const replaced = await writer.writeAll(replacements, sources);
      await writer.finish();
      for (const range of replaced) await quarantineRange(reader, range);
    } finally {
      await writer.target.close();
    }
    await disk.fsyncDirectory(dir);
    reader.check();
    if (!log.segments.isClosed(segment)) throw new ScanInterrupted('the segment became the active one');
    log.segmentGaps.add({ from: writer.endOffset, to: reader.end });
  } catch (error) {
    discard();
    throw error;
  }
  const closed = failLogOnError(log, () => {
    for (const kind of KINDS) {
      const path = segment.path(kind);
      if (disk.exists(`${path}${REPAIRED}`)) disk.rename(`${path}${REPAIRED}`, path);
      else disk.removeFile(path);
    }
    const repaired = writer.target.reopen();
    repaired.transactionIndex.takeOver(segment.transactionIndex);
    repaired.corruptRanges = writer.remaining;
    log.segments.replace([segment], repaired);
    return segment.closeReplaced();
  });
  log.flusher.directoryChanged();
  await Promise.all([closed, log.flusher.flush()]);
}

/**
 * Rewrites a segment with other batches in place of corrupt ones, and marks the state that was derived from it as stale.
 * The marker is written first, so that a crash after the rewrite cannot leave stale producer state unnoticed.
 */
export async function replaceBatches(
  reader: SegmentReader,
  replacements: readonly Replacement[],
  sources: readonly CopySource[],
): Promise<void> {
  reader.check();
  // A compacted copy and a stand-in for lost batches have offset gaps, which recovery must not take for corruption.
  reader.log.gapMarker.raiseTo(reader.end);
  await reader.log.staleState.lowerTo(reader.segment.baseOffset);
  await rewriteSegment(reader, replacements, sources);
}

class SegmentWriter {
  readonly target: LogSegment;
  /** The corrupt ranges that were copied unchanged, at their new positions. */
  readonly remaining: CorruptRange[] = [];
  /** The offset after what was written. A compacted copy may end below the batches that it replaces. */
  endOffset: Offset;
  #buffers: Buffer[] = [];
  #batches: SegmentBatch[] = [];
  #bufferedBytes = 0;

  constructor(private readonly reader: SegmentReader) {
    const { dir, baseOffset, createdAt } = reader.segment;
    this.target = new LogSegment(reader.log.options.disk, dir, baseOffset, createdAt, REPAIRED);
    this.endOffset = baseOffset;
  }

  /** Writes the content of the new segment. Resolves to the corrupt ranges that it no longer has. */
  async writeAll(replacements: readonly Replacement[], sources: readonly CopySource[]): Promise<CorruptRange[]> {
    const replaced: CorruptRange[] = [];
    const byPosition = new Map(replacements.map((each) => [each.position, each]));
    let replacedUpTo = 0;
    for await (const part of walkSegment(this.reader)) {
      if (this.#bufferedBytes === 0) await awaitWrites(this.reader.log);
      const replacement = byPosition.get(part.position);
      if (replacement !== undefined) {
        await this.#writeCopy(replacement, sources);
        replacedUpTo = replacement.position + replacement.bytes;
      }
      const end = part.position + ('header' in part ? part.header.sizeInBytes : part.bytes);
      if (part.position >= replacedUpTo) {
        if (!('header' in part)) await this.#retain(part);
        else if (part.large === undefined) this.#add(part.bytes, part.header);
        else await this.#addLarge(this.reader.piecesOf(part.large), part.header);
      } else if (end <= replacedUpTo) {
        if (!('header' in part)) replaced.push(part);
      } else if (replacement?.isPartial === true && !('header' in part)) {
        replaced.push({ ...part, bytes: replacement.bytes });
        await this.#retain({
          ...part,
          position: replacedUpTo,
          bytes: end - replacedUpTo,
          from: replacement.wanted.upTo,
        });
      } else throw new ScanInterrupted('a corrupt range has grown since the scan');
    }
    return replaced;
  }

  async #writeCopy({ wanted, copyBytes }: Replacement, sources: readonly CopySource[]): Promise<void> {
    const take = async (batches: readonly BatchView[]): Promise<void> => {
      for (const { bytes, header } of batches) {
        if (bytes.length <= LARGE_BYTES) this.#add(bytes, header);
        else await this.#addLarge(chunksOf(bytes), header);
      }
    };
    const { log } = this.reader;
    const paced = sources.map(
      (source): CopySource =>
        (from, upTo) =>
          awaitWrites(log).then(() => source(from, upTo)),
    );
    const bytes = await fetchCopy(log, paced, wanted, take);
    if (bytes === undefined || bytes !== (copyBytes ?? bytes)) throw new ScanInterrupted('the copy is gone');
  }

  async #retain(range: CorruptRange): Promise<void> {
    this.remaining.push({ ...range, position: this.target.size + this.#bufferedBytes });
    this.endOffset = range.upTo;
    this.#write();
    for (let done = 0; done < range.bytes; done += CHUNK_BYTES) {
      const bytes = await this.reader.bytes(range.position + done, Math.min(CHUNK_BYTES, range.bytes - done));
      // The disk may still return these bytes later, and they may be the last copy.
      if (bytes === undefined) throw new DiskError('EIO', this.reader.segment.path('log'), 'read');
      await this.#appendUnindexed(bytes, range.from);
    }
  }

  /** Writes a batch in pieces, because the write buffer would otherwise grow to its size. */
  async #addLarge(pieces: AsyncIterable<Buffer> | Iterable<Buffer>, batch: BatchHeader): Promise<void> {
    this.#write();
    const position = this.target.size;
    for await (const piece of pieces) {
      if (this.target.size > position) await this.#appendUnindexed(piece, batch.lastOffset);
      else
        this.target.append(piece, [{ ...batch, sizeInBytes: piece.length }], this.reader.log.config.indexIntervalBytes);
    }
    this.endOffset = batch.nextOffset;
  }

  #appendUnindexed(bytes: Buffer, lastOffset: Offset): Promise<void> {
    this.target.append(
      bytes,
      [{ sizeInBytes: bytes.length, lastOffset, maxTimestamp: NO_TIMESTAMP, recordCount: 0 }],
      Infinity,
    );
    return awaitWrites(this.reader.log);
  }

  #add(bytes: Buffer, batch: BatchHeader): void {
    this.#buffers.push(bytes);
    this.#batches.push(batch);
    this.endOffset = batch.nextOffset;
    this.#bufferedBytes += bytes.length;
    if (this.#bufferedBytes >= CHUNK_BYTES) this.#write();
  }

  #write(): void {
    if (this.#bufferedBytes === 0) return;
    this.target.append(Buffer.concat(this.#buffers), this.#batches, this.reader.log.config.indexIntervalBytes);
    this.#buffers = [];
    this.#batches = [];
    this.#bufferedBytes = 0;
  }

  async finish(): Promise<void> {
    this.reader.check();
    this.#write();
    // Retention counts the age of records without timestamps from the modification time.
    this.reader.log.options.disk.setModifiedMs(this.target.path('log'), this.reader.segment.lastModifiedMs);
    this.target.deactivate();
    await this.target.sync(true);
  }
}

function* chunksOf(bytes: Buffer): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
}

/** Saves a corrupt range as `<segment>.log.<position>-<time>.quarantined`, with zeros for what cannot be read. */
async function quarantineRange(reader: SegmentReader, { position, bytes }: CorruptRange): Promise<void> {
  const { disk, clock } = reader.log.options;
  reader.check();
  const file = disk.open(`${reader.segment.path('log')}.${position}-${clock.wallMs()}.quarantined`, {
    create: true,
  });
  try {
    for (let done = 0; done < bytes; done += CHUNK_BYTES) {
      const count = Math.min(CHUNK_BYTES, bytes - done);
      file.pwrite((await reader.bytes(position + done, count)) ?? Buffer.alloc(count), done);
      await awaitWrites(reader.log);
    }
    await file.fdatasync();
  } catch (error) {
    // Its queued writes would otherwise wait for free space, ahead of the appends.
    if (error instanceof DiskError && error.isOutOfSpace) disk.removeFile(file.path);
    throw error;
  } finally {
    file.close();
  }
}
