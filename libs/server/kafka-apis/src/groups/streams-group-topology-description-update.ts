import { streamsGroupTopologyDescriptionUpdate } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';

/** StreamsGroupTopologyDescriptionUpdate: answered as Kafka answers without a plugin that keeps descriptions; no member is asked for one. */
export const streamsGroupTopologyDescriptionUpdateApi: ApiHandler<typeof streamsGroupTopologyDescriptionUpdate> = {
  api: streamsGroupTopologyDescriptionUpdate,
  handle() {
    const errorMessage = 'The broker has no streams group topology description plugin configured.';
    return { errorCode: errorCode('UNSUPPORTED_VERSION'), errorMessage };
  },
};
