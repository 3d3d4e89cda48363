import type { LogState } from './log-state';
import { quarantine } from './segments/quarantine';
import { failLogOnError, truncateTo } from './truncate-log';

/** Implements `PartitionLog.resolveSuspectRecords`. */
export function resolveSuspectRecords(log: LogState, hasOtherReplicas: boolean): void {
  const { options, segments, suspectMarker } = log;
  const { offset } = suspectMarker;
  if (offset === undefined) return;
  const fields = { directory: options.dir, offset };
  if (hasOtherReplicas) {
    options.logger.warn('leader epoch is out of order; truncating log to fetch the records again', fields);
    failLogOnError(log, () => {
      for (const segment of segments.from(offset).toReversed()) {
        const start = segment.baseOffset > offset ? 'entire-file' : segment.find(offset)?.position;
        if (start !== undefined) quarantine(options, segment, start);
      }
    });
    truncateTo(log, offset);
  } else options.logger.warn('leader epoch is out of order; retaining the records of the only replica', fields);
  suspectMarker.clear();
  log.flusher.directoryChanged();
}
