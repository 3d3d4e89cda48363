import { streamsGroupTopologyDescriptionUpdate } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';

/**
 * StreamsGroupTopologyDescriptionUpdate: always rejected, as by Kafka without a topology description plugin. Members
 * are never required to send a description.
 */
export const streamsGroupTopologyDescriptionUpdateApi: ApiHandler<typeof streamsGroupTopologyDescriptionUpdate> = {
  api: streamsGroupTopologyDescriptionUpdate,
  handle() {
    const errorMessage = 'The broker has no streams group topology description plugin configured.';
    return { errorCode: errorCode('UNSUPPORTED_VERSION'), errorMessage };
  },
};
