import { readShareGroupStateSummary } from '@milena/kafka-protocol';
import type { ApiHandler } from '../api-handler';
import { errorWithText } from './sharer-request';
import { answerPartitions } from './state-answers';

/** The leader epoch for a read by a caller that is not the share partition's leader. */
const LOOKS = -1;
const NOT_SHARED = { stateEpoch: 0, leaderEpoch: 0, startOffset: -1, deliveryCompleteCount: -1 };

/**
 * ReadShareGroupStateSummary: reads the epochs and start offsets of share partitions on this share coordinator. An
 * uninitialized share partition gets start offset -1 and no error.
 */
export const readShareGroupStateSummaryApi: ApiHandler<typeof readShareGroupStateSummary> = {
  api: readShareGroupStateSummary,
  handle: (request, { broker }) =>
    answerPartitions(request, async (key) => {
      const state = await broker.shares.states.here.read({ key, leaderEpoch: LOOKS });
      if (state.ok) {
        const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = state.value;
        return { ...errorWithText('NONE'), stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount };
      }
      const isUnknown = state.error.code === 'INVALID_REQUEST';
      return { ...errorWithText(isUnknown ? 'NONE' : state.error.code), ...NOT_SHARED };
    }),
};
