import { shareAcknowledge } from '@milena/kafka-protocol';
import type { ApiHandler } from '../api-handler';
import { LeaderHints } from '../records/leader-hints';
import { areShareGroupsEnabled, SHARE_GROUPS_DISABLED } from './are-share-groups-enabled';
import { byTopic, errorWithText, currentLeaderField, shareSessionRequest } from './share-session-request';

/** ShareAcknowledge: a share group member acknowledges records. Responds once the acknowledgements are persisted. */
export const shareAcknowledgeApi: ApiHandler<typeof shareAcknowledge> = {
  api: shareAcknowledge,
  async handle(request, { broker, connection }) {
    if (!areShareGroupsEnabled(broker)) return { ...SHARE_GROUPS_DISABLED, responses: [], nodeEndpoints: [] };
    const responded = await broker.shares.members.acknowledge(shareSessionRequest(request, connection));
    if (!responded.ok) return { ...errorWithText(responded.error.code), responses: [], nodeEndpoints: [] };
    const { lockMs, outcomes } = responded.value;
    const image = broker.image();
    const hints = new LeaderHints(image, connection.listenerName);
    const responses = byTopic(
      outcomes.map((outcome) => {
        const { topicId, partition: partitionIndex, error } = outcome;
        const currentLeader = currentLeaderField(hints, image, outcome);
        return { topicId, response: { partitionIndex, ...errorWithText(error), currentLeader } };
      }),
    );
    return { acquisitionLockTimeoutMs: lockMs, responses, nodeEndpoints: hints.endpoints() };
  },
};
