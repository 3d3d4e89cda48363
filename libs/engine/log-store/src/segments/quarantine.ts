import { DiskError, type DiskFile } from '@milena/platform';
import { FileWindow } from './file-window';
import type { LogSegment } from './log-segment';
import type { PartitionLogOptions } from '../base/log-options';

const CHUNK_BYTES = 1024 * 1024;

/**
 * Saves the bytes of a segment from a position on, which recovery is about to remove, as
 * `<segment>.log.<position>-<time>.quarantined`, and logs that path. A tail is copied; an entire file is
 * renamed. Nothing reads or deletes these files, and a copy is not synced.
 *
 * Saves nothing of a log with `recoveryRules`, whose owner decides what may be removed, and by default no run of zeros,
 * which it has to read. A full disk only loses the copy, because the truncation frees the space that the start needs.
 * Throws any other DiskError.
 */
export function quarantine(
  { disk, clock, logger, dir, recoveryRules }: PartitionLogOptions,
  segment: LogSegment,
  from: number | 'entire-file',
  { skipsZeros = true } = {},
): void {
  const position = from === 'entire-file' ? 0 : from;
  if (recoveryRules !== undefined || (skipsZeros && isAllZeros(segment.file, position))) return;
  const path = `${segment.path('log')}.${position}-${clock.wallMs()}.quarantined`;
  const fields = { dir, path, bytes: segment.size - position };
  try {
    if (from === 'entire-file') disk.rename(segment.path('log'), path);
    else copy(chunksOf(segment.file, position), disk.open(path, { create: true }));
    logger.warn('quarantined log data that recovery removed; the data is saved in a .quarantined file', fields);
  } catch (error) {
    if (!(error instanceof DiskError && error.isOutOfSpace)) throw error;
    disk.removeFile(path);
    logger.error('failed to quarantine log data that recovery removed; the disk is full, so the data is discarded', {
      ...fields,
      error,
    });
  }
}

function* chunksOf(file: DiskFile, start: number): Generator<Buffer, void, undefined> {
  const size = file.size();
  const window = new FileWindow(file, size);
  for (let position = start; position < size; position += CHUNK_BYTES) yield window.bytes(position, CHUNK_BYTES);
}

function isAllZeros(file: DiskFile, start: number): boolean {
  for (const chunk of chunksOf(file, start)) if (!chunk.equals(Buffer.alloc(chunk.length))) return false;
  return true;
}

/** Writes the chunks to `target` and closes it. */
function copy(chunks: Iterable<Buffer>, target: DiskFile): void {
  try {
    let position = 0;
    for (const chunk of chunks) {
      target.pwrite(chunk, position);
      position += chunk.length;
    }
  } finally {
    target.close();
  }
}
