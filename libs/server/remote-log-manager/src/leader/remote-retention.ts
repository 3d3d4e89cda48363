import { emptyRemoteLog, maxOffset, type Offset, type RemoteLogState } from '@milena/model';
import type { RemoteRange } from '@milena/remote-log';

/** Adjacent segments that retention treats as one, because the leader has not loaded the page or manifest that lists them. */
export interface RetainedRange extends Pick<RemoteRange, 'endOffset' | 'sizeBytes' | 'retentionTimestamp'> {
  readonly segmentCount: number;
}

/** What decides how much of a remote log retention deletes. */
export interface RetentionInput {
  /** The ranges that have records from the committed start offset on, oldest first. */
  readonly ranges: readonly RetainedRange[];
  /** The higher one of the leader's log start offset and the committed one. */
  readonly logStartOffset: Offset;
  /** The size of the local records from the end of the remote log on. */
  readonly localOnlyBytes: number;
  /** `retention.ms` and `retention.bytes`; undefined for no limit. */
  readonly retentionMs: number | undefined;
  readonly retentionBytes: number | undefined;
  readonly nowMs: number;
}

/**
 * Returns the log start offset after retention, by the rules of local retention: the oldest segments go while they are
 * below the log start offset, too old, or not needed for `retentionBytes`. Coarser ranges never delete more.
 */
export function retainedStart(input: RetentionInput): Offset {
  const { ranges, logStartOffset, localOnlyBytes, retentionMs = Infinity, retentionBytes = Infinity, nowMs } = input;
  let restBytes = ranges.reduce((sum, { sizeBytes }) => sum + sizeBytes, localOnlyBytes);
  let start = logStartOffset;
  for (const { endOffset, sizeBytes, retentionTimestamp } of ranges) {
    restBytes -= sizeBytes;
    if (endOffset > logStartOffset && nowMs - retentionTimestamp <= retentionMs && restBytes < retentionBytes) break;
    start = maxOffset(start, endOffset);
  }
  return start;
}

/** Returns the state that follows `state` if only its start is raised. It needs no object, and so no store. */
export function stateWithStart(
  state: RemoteLogState,
  ranges: readonly RetainedRange[],
  startOffset: Offset,
): RemoteLogState {
  if (startOffset >= state.endOffset) return emptyRemoteLog(state.version + 1, startOffset);
  const retained = ranges.filter(({ endOffset }) => endOffset > startOffset);
  return {
    ...state,
    version: state.version + 1,
    startOffset,
    sizeBytes: retained.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    segmentCount: retained.reduce((sum, { segmentCount }) => sum + segmentCount, 0),
    maxTimestamp: retained.reduce((max, { retentionTimestamp }) => Math.max(max, retentionTimestamp), -1),
  };
}
