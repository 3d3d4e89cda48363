import type { MirrorTopic } from '@milena/metadata';
import { offset, type Offset } from '@milena/model';
import type { Partition } from '@milena/replica-manager';

/** Returns the offset after the last batch that a leader's log has from the source. */
export function mirroredEnd(log: Partition['log'], { firstWritableEpoch }: MirrorTopic): Offset {
  const end = firstWritableEpoch === undefined ? -1 : log.endOffsetForEpoch(firstWritableEpoch - 1).endOffset;
  return end < 0 ? log.logEndOffset : offset(end);
}
