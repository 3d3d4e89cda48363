import { readTextFile, replaceFile, type LogDirectoryOptions } from '@milena/log-store';
import { DiskError, type Platform } from '@milena/platform';

const FILE = 'log-scrubber-checkpoint';

/** How far the background scan of a log directory has come. Partitions are scanned in the order of their names. */
export interface ScanProgress {
  /** Wall-clock time at which the latest pass began. */
  readonly beganMs: number;
  /** The segment that was scanned last. Undefined once the pass is complete. */
  readonly last?: { readonly partition: string; readonly baseOffset: number };
}

/**
 * Reads the progress of a log directory on the event loop, and so is only for the startup. Returns undefined if the file is
 * missing or unreadable: a new pass begins.
 */
export function readScanCheckpoint({ disk }: Platform, directory: string): ScanProgress | undefined {
  try {
    const match = /^0\n(\d+)\n(?:(\S+) (\d+)\n)?$/.exec(readTextFile(disk, `${directory}/${FILE}`) ?? '');
    if (match === null) return undefined;
    const [, began, partition, baseOffset] = match;
    const last = partition === undefined ? {} : { last: { partition, baseOffset: Number(baseOffset) } };
    return { beganMs: Number(began), ...last };
  } catch (error) {
    if (error instanceof DiskError) return undefined;
    throw error;
  }
}

/** Persists the progress of a log directory. A failure is only logged: it costs a repeated scan after a restart. */
export async function writeScanCheckpoint(
  { disk, logger, path: directory }: Pick<LogDirectoryOptions, 'disk' | 'logger' | 'path'>,
  { beganMs, last }: ScanProgress,
): Promise<void> {
  const position = last === undefined ? '' : `${last.partition} ${last.baseOffset}\n`;
  try {
    await replaceFile(disk, `${directory}/${FILE}`, `0\n${Math.floor(beganMs)}\n${position}`);
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    logger.warn('failed to write log scrubber checkpoint', { directory, error });
  }
}
