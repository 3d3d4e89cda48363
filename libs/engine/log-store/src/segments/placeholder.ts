// A placeholder is the log file that takes the place of a deleted one. It is not a valid batch, so its segment is one corrupt
// range: reads fail there, the log start offset stays, and the scrubber repairs it from other replicas.
import type { Offset } from '@milena/model';
import type { Disk, DiskFile } from '@milena/platform';
import { BATCH_HEADER_BYTES } from '@milena/record-batch';
import { segmentFileName, type SegmentFileKind } from '../base/segment-files';
import type { PartitionLogOptions } from '../base/log-options';

/** No interrupted append leaves this many zeros and nothing else: it is less than a batch, but includes the magic. */
const PLACEHOLDER_BYTES = BATCH_HEADER_BYTES - 1;

/** The reason for the corrupt range of a placeholder. */
export const FILE_DELETED = 'segment file was deleted';

/**
 * Creates a placeholder for the segment at `base`, which needs no free space. Retention counts from `modifiedMs`, which must
 * not be before the last write to the deleted file. Throws DiskError.
 */
export function createPlaceholder(
  { disk, dir }: Pick<PartitionLogOptions, 'disk' | 'dir'>,
  base: Offset,
  modifiedMs: number,
): void {
  const pathOf = (kind: SegmentFileKind): string => `${dir}/${segmentFileName(base, kind)}`;
  const path = pathOf('log');
  // Every closed segment has an offset index. If that was deleted too, the lack of a transaction index proves nothing.
  const mayLackAborts = (['index', 'txnindex', 'txncrc'] as const).every((kind) => !disk.exists(pathOf(kind)));
  // An incomplete checksum makes the transaction index count as corrupt.
  if (mayLackAborts) createSparseFile(disk, pathOf('txncrc'), 1);
  for (const kind of ['index', 'timeindex'] as const) disk.removeFile(pathOf(kind));
  // A crash must not leave an empty log file, which would pass for an offset gap.
  createSparseFile(disk, `${path}.tmp`, PLACEHOLDER_BYTES);
  disk.setModifiedMs(`${path}.tmp`, modifiedMs);
  disk.rename(`${path}.tmp`, path);
}

function createSparseFile(disk: Disk, path: string, bytes: number): void {
  const file = disk.open(path, { create: true });
  try {
    file.truncate(bytes);
  } finally {
    file.close();
  }
}

/** Whether a log file is a placeholder. Throws DiskError. */
export function isPlaceholder(file: DiskFile): boolean {
  if (file.size() !== PLACEHOLDER_BYTES) return false;
  const bytes = Buffer.alloc(PLACEHOLDER_BYTES);
  file.pread(bytes, 0);
  return bytes.every((byte) => byte === 0);
}
