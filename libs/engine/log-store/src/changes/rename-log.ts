import { invariant, type Offset } from '@milena/model';
import type { LogState } from '../state/log-state';
import { failLogOnError } from './truncate-log';

/** How far the log that a renamed log replaces would survive a crash. */
export interface FormerLog {
  readonly writtenOffset: Offset;
  readonly recoveryPoint: Offset;
}

/** Implements `PartitionLog.renameTo`. The state of the log stays in memory, so that nothing has to be read. */
export function renameLog(log: LogState, dir: string, former: FormerLog): void {
  const { options, segments, flusher } = log;
  invariant(!flusher.isFlushing, 'a flush must not outlive the name of its partition directory', { dir });
  options.disk.rename(options.dir, dir);
  // The markers take the directory from `options`.
  for (const part of [options, log.snapshots, log.metadata, log.staleState]) part.dir = dir;
  flusher.renamed(dir);
  // A crash that undoes the rename leaves only the former log, so nothing more may be acknowledged yet.
  log.unwritten.holdFrom(former.writtenOffset);
  flusher.truncated(former.recoveryPoint);
  failLogOnError(log, () => segments.all.forEach((segment) => segment.reopen(dir)));
}
