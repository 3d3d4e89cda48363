import { readShareGroupStateSummary } from '@milena/kafka-protocol';
import type { ApiHandler } from '../api-handler';
import { errorWithText } from './share-session-request';
import { mapSharePartitions } from './map-share-partitions';

/** The leader epoch for a read by a caller that is not the share partition's leader. */
const NO_LEADER_EPOCH = -1;
const UNINITIALIZED = { stateEpoch: 0, leaderEpoch: 0, startOffset: -1, deliveryCompleteCount: -1 };

/**
 * ReadShareGroupStateSummary: reads the epochs and start offsets of share partitions on this share coordinator. An
 * uninitialized share partition gets start offset -1 and no error.
 */
export const readShareGroupStateSummaryApi: ApiHandler<typeof readShareGroupStateSummary> = {
  api: readShareGroupStateSummary,
  handle: (request, { broker }) =>
    mapSharePartitions(request, async (key) => {
      const state = await broker.shares.states.here.read({ key, leaderEpoch: NO_LEADER_EPOCH });
      if (state.ok) {
        const { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount } = state.value;
        return { ...errorWithText('NONE'), stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount };
      }
      const isUnknown = state.error.code === 'INVALID_REQUEST';
      return { ...errorWithText(isUnknown ? 'NONE' : state.error.code), ...UNINITIALIZED };
    }),
};
