import { readShareGroupState } from '@milena/kafka-protocol';
import type { ApiHandler } from '../api-handler';
import { errorWithText } from './share-session-request';
import { mapSharePartitions } from './map-share-partitions';

/**
 * ReadShareGroupState: reads the state of share partitions on this share coordinator. Milena's own brokers use gRPC
 * instead.
 */
export const readShareGroupStateApi: ApiHandler<typeof readShareGroupState> = {
  api: readShareGroupState,
  handle: (request, { broker }) =>
    mapSharePartitions(request, async (key, { leaderEpoch }) => {
      const state = await broker.shares.states.here.read({ key, leaderEpoch: Math.max(0, leaderEpoch) });
      if (!state.ok) return { ...errorWithText(state.error.code), stateEpoch: 0, startOffset: 0, stateBatches: [] };
      const { stateEpoch, startOffset, batches: stateBatches } = state.value;
      return { ...errorWithText('NONE'), stateEpoch, startOffset, stateBatches };
    }),
};
