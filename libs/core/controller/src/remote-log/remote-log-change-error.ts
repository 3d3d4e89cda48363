import type { Offset, RemoteLogState } from '@milena/model';

/** The characters of an object's name. The length bounds the memory that a partition takes in every image. */
const MANIFEST_NAME = /^[\w.-]{0,200}$/;

interface Change {
  readonly leaderEpoch: number;
  readonly state: RemoteLogState;
  readonly uploadOffset: Offset | undefined;
}

/**
 * The reason why a state may not follow the committed one; undefined if it may. The remote log stays a sequence of
 * segments without overlaps and gaps, and loses records only by a higher start offset. The exception is a topic that is
 * no longer tiered: its remote log may be emptied at an offset below its end, from which the brokers have the records.
 */
export function remoteLogChangeError(
  current: RemoteLogState | undefined,
  change: Change,
  isTiered: boolean,
): string | undefined {
  const { state, uploadOffset } = change;
  const malformed = malformedStateError(change);
  if (malformed !== undefined) return malformed;
  if (!isTiered && (current === undefined || uploadOffset !== undefined)) return 'the topic is not tiered';
  if (current === undefined) return isEmpty(state) ? undefined : 'the first state must be empty';
  if (state.startOffset < current.startOffset) return `the start offset must not fall below ${current.startOffset}`;
  if (uploadOffset !== undefined) return uploadError(current, state, uploadOffset);
  if (isEmpty(state) && (!isTiered || state.startOffset >= current.endOffset)) return undefined;
  if (state.endOffset === current.endOffset && state.lastEpoch === current.lastEpoch) return undefined;
  return `without an upload, the remote log must still end at offset ${current.endOffset} in epoch ${current.lastEpoch}`;
}

/** The reason why a state is invalid in itself, for a leader in `leaderEpoch`; undefined if it is valid. */
export function malformedStateError({ state, leaderEpoch }: Omit<Change, 'uploadOffset'>): string | undefined {
  const { startOffset, endOffset, lastEpoch, sizeBytes, segmentCount, manifest } = state;
  if (startOffset > endOffset) return 'the start offset is above the end offset';
  if (!MANIFEST_NAME.test(manifest)) return 'the name of the manifest is invalid';
  if (isEmpty(state))
    return sizeBytes === 0 && segmentCount === 0 && lastEpoch === -1 ? undefined : 'an empty remote log has segments';
  if (sizeBytes <= 0 || segmentCount <= 0 || manifest === '') return 'a remote log with records has no segments';
  return lastEpoch > leaderEpoch ? `the last epoch is above the leader epoch ${leaderEpoch}` : undefined;
}

function uploadError(current: RemoteLogState, state: RemoteLogState, uploadOffset: Offset): string | undefined {
  if (state.endOffset <= Math.max(uploadOffset, state.startOffset)) return 'the upload has no records';
  const replacesAll = state.startOffset >= current.endOffset && state.startOffset >= uploadOffset;
  if (replacesAll) return undefined;
  if (uploadOffset !== current.endOffset)
    return `the upload begins at offset ${uploadOffset}, but the remote log ends at ${current.endOffset}`;
  return state.lastEpoch < current.lastEpoch ? `the last epoch must not fall below ${current.lastEpoch}` : undefined;
}

function isEmpty({ startOffset, endOffset }: RemoteLogState): boolean {
  return startOffset === endOffset;
}
