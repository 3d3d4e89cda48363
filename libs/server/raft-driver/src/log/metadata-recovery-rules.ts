import type { RecoveryRules } from '@milena/log-store';
import { NO_EPOCH, type Offset, type OffsetAndEpoch } from '@milena/model';
import { UnusableMetadataLog } from './unusable-metadata-log';

/**
 * Creates the rules that log recovery checks on the metadata log: offsets have no gaps; each epoch starts with a
 * control record (LeaderChange); and the record before an intact snapshot's end offset has that snapshot's epoch. A
 * voter that trusted a corrupt epoch or offset could win an election and overwrite committed records.
 *
 * Recovery must not truncate below `mustKeep`. It then leaves the log unchanged and throws UnusableMetadataLog with the
 * segment's path.
 */
export function metadataRecoveryRules(known: {
  readonly snapshots: readonly OffsetAndEpoch[];
  readonly mustKeep: Offset;
}): RecoveryRules {
  const epochBefore = new Map(known.snapshots.map(({ offset, epoch }) => [offset, epoch]));
  return {
    accepts({ baseOffset, nextOffset, partitionLeaderEpoch: epoch, isControl }, before) {
      if (baseOffset !== before.offset) return false;
      const previous = before.epoch === NO_EPOCH ? (epochBefore.get(before.offset) ?? NO_EPOCH) : before.epoch;
      const isFirstKnown = previous === NO_EPOCH && before.offset > 0;
      const continues = isFirstKnown || epoch === previous || (isControl && epoch > previous);
      return continues && (epochBefore.get(nextOffset) ?? epoch) === epoch;
    },
    beforeCut(end, path) {
      if (end < known.mustKeep) throw new UnusableMetadataLog(path, missingRecords(end, known.mustKeep));
    },
  };
}

/** Formats the error reason for a log that ends before its committed offset. */
export function missingRecords(end: Offset, committed: Offset): string {
  return `it is readable only up to offset ${end}, but records up to offset ${committed} were committed and stored on this node`;
}
