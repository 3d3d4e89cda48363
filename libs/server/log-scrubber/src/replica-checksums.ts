import type { Plain } from '@milena/cluster-protocol';
import { maxOffset, success, type Offset, type Result } from '@milena/model';
import type { ReadChecksumsResponse } from '@milena/proto/broker/replica_checksums';
import type { Partition } from '@milena/replica-manager';

/**
 * Checks the next committed batches of a replica for `milena topic verify`. `pause` is called with the size of each
 * read. Errors: those of `LogIntegrity`.
 */
export async function replicaChecksums(
  { log, settings, highWatermark }: Partition,
  requested: Offset,
  pause: (bytes: number) => Promise<boolean>,
): Promise<Result<Plain<ReadChecksumsResponse>>> {
  const from = maxOffset(requested, log.localLogStartOffset);
  // A topic may have been compacted under an earlier cleanup.policy.
  const compacted = settings.isCompacted || from < log.firstDirtyOffset;
  const empty = { upTo: from, segmentBaseOffset: from, bytes: 0, batches: [], corruptRanges: [] };
  const checked = from >= highWatermark ? success(empty) : await log.integrity.checkPart(from, highWatermark, pause);
  if (!checked.ok) return checked;
  const { upTo, segmentBaseOffset, bytes, batches, corruptRanges } = checked.value;
  return success({
    ...rangeMessage({ from, upTo }),
    highWatermark,
    logEndOffset: log.logEndOffset,
    segmentBaseOffset,
    checkedBytes: bytes,
    compacted,
    batches,
    corruptRanges: corruptRanges.map((range) => ({ ...rangeMessage(range), reason: range.reason })),
  });
}

/** Converts the offsets [from, upTo) to the fields of a message. */
export function rangeMessage({ from, upTo }: { readonly from: Offset; readonly upTo: Offset }) {
  return { startOffset: from, endOffset: upTo };
}
