import { initializeShareGroupState } from '@milena/kafka-protocol';
import { isOffsetInRange } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { errorWithText } from './share-session-request';
import { mapSharePartitions } from './map-share-partitions';

/**
 * InitializeShareGroupState: initializes share partitions on this share coordinator. Milena's own brokers use gRPC
 * instead.
 */
export const initializeShareGroupStateApi: ApiHandler<typeof initializeShareGroupState> = {
  api: initializeShareGroupState,
  handle: (request, { broker }) =>
    mapSharePartitions(request, async (key, { stateEpoch, startOffset }) =>
      errorWithText(
        isOffsetInRange(startOffset)
          ? await broker.shares.states.here.initialize({ key, stateEpoch, startOffset })
          : 'OFFSET_OUT_OF_RANGE',
      ),
    ),
};
