import { invariant, type Offset } from '@milena/model';
import type { Disk, Logger } from '@milena/platform';
import { markSegment, unmarkSegment } from '../checkpoints/segment-markers';
import type { LogState } from '../state/log-state';
import { scanHeaders } from '../segments/batch-scan';
import { readAtStartup } from '../base/read-steps';
import type { LogSegment } from '../segments/log-segment';
import { parseSegmentFileName, segmentFileName } from '../base/segment-files';
import { failLogOnError } from '../changes/truncate-log';
import { CLEANED, RENAMED_KINDS, SWAP, type CleanedSegment } from './cleaned-segment';

/**
 * Synchronously replaces segments with their cleaned segment. Renaming the log file to `.swap` commits the change:
 * recovery completes it after a crash. Until then, the old segments are the log. Reads in progress on the old segments
 * can finish. Throws DiskError, after which the log is marked as failed.
 */
export function swapIn(log: LogState, replaced: readonly LogSegment[], cleaned: CleanedSegment): void {
  const { disk, dir } = log.options;
  const [first] = replaced;
  if (first === undefined) return;
  const { baseOffset } = first;
  const index = log.segments.all.indexOf(first);
  const areClosed = replaced.every((each, at) => each === log.segments.all[index + at] && each !== log.segments.active);
  invariant(areClosed, 'compaction must replace adjacent, closed segments of the log', { dir, baseOffset });
  failLogOnError(log, () => {
    renameFiles(disk, dir, baseOffset, CLEANED, SWAP);
    log.superseded.add(replaced);
    renameFiles(disk, dir, baseOffset, SWAP, '');
    markSegment(log.options, baseOffset);
    log.segments.replace(replaced, cleaned.reopen());
    log.segmentGaps.removeStale(log.segments);
  });
  log.flusher.directoryChanged();
}

function renameFiles(disk: Disk, dir: string, base: Offset, from: string, to: string): void {
  for (const kind of RENAMED_KINDS) {
    const path = `${dir}/${segmentFileName(base, kind)}`;
    if (disk.exists(`${path}${from}`)) disk.rename(`${path}${from}`, `${path}${to}`);
  }
}

/**
 * Completes the committed segment swaps that a crash interrupted, and deletes the `.swap` files of uncommitted ones.
 */
export function finishSwaps(disk: Disk, dir: string, logger: Logger): void {
  const swapped = disk.list(dir).filter((name) => name.endsWith(SWAP));
  for (const name of swapped) {
    const file = parseSegmentFileName(name.slice(0, -SWAP.length));
    if (file?.kind !== 'log') continue;
    const end = endOf(disk, `${dir}/${name}`);
    for (const old of disk.list(dir)) {
      const at = parseSegmentFileName(old);
      const isReplaced = at !== undefined && at.kind === 'log' && at.offset >= file.offset && at.offset < end;
      if (isReplaced) removeFiles(disk, dir, at.offset);
    }
    renameFiles(disk, dir, file.offset, SWAP, '');
    logger.info('completed interrupted compaction segment swap', { directory: dir, baseOffset: file.offset });
  }
  for (const name of disk.list(dir)) if (name.endsWith(SWAP)) disk.removeFile(`${dir}/${name}`);
}

/**
 * Deletes a segment's files, the log file last: recovery would treat indexes without a log file as a sign of lost
 * records.
 */
function removeFiles(disk: Disk, dir: string, base: Offset): void {
  unmarkSegment({ disk, dir }, base);
  for (const kind of RENAMED_KINDS) disk.removeFile(`${dir}/${segmentFileName(base, kind)}`);
}

/** Returns the offset after the last batch of a log file. */
function endOf(disk: Disk, path: string): number {
  const file = disk.open(path, { readOnly: true });
  try {
    let end = 0;
    readAtStartup(scanHeaders(file, 0, file.size(), ({ header }) => void (end = header.nextOffset)));
    return end;
  } finally {
    file.close();
  }
}
