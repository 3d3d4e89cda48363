import { deleteShareGroupState } from '@milena/kafka-protocol';
import type { ApiHandler } from '../api-handler';
import { errorWithText } from './share-session-request';
import { mapSharePartitions } from './map-share-partitions';

/**
 * DeleteShareGroupState: deletes the state of share partitions on this share coordinator. Milena's own brokers use gRPC
 * instead.
 */
export const deleteShareGroupStateApi: ApiHandler<typeof deleteShareGroupState> = {
  api: deleteShareGroupState,
  handle: (request, { broker }) =>
    mapSharePartitions(request, async (key) => errorWithText(await broker.shares.states.here.delete(key))),
};
