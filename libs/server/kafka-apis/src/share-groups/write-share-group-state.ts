import { writeShareGroupState } from '@milena/kafka-protocol';
import { isOffsetInRange } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { errorWithText } from './share-session-request';
import { mapSharePartitions } from './map-share-partitions';

/**
 * WriteShareGroupState: writes the state of share partitions on this share coordinator. Milena's own brokers use gRPC
 * instead.
 */
export const writeShareGroupStateApi: ApiHandler<typeof writeShareGroupState> = {
  api: writeShareGroupState,
  handle: (request, { broker }) =>
    mapSharePartitions(request, async (key, { partition: _, stateBatches: batches, ...state }) => {
      const offsets = [
        state.startOffset,
        ...batches.flatMap(({ firstOffset, lastOffset }) => [firstOffset, lastOffset]),
      ];
      if (!offsets.every(isOffsetInRange)) return errorWithText('OFFSET_OUT_OF_RANGE');
      return errorWithText(await broker.shares.states.here.write({ key, ...state, batches }));
    }),
};
