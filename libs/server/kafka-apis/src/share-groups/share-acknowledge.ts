import { shareAcknowledge } from '@milena/kafka-protocol';
import type { ApiHandler } from '../api-handler';
import { LeaderHints } from '../records/leader-hints';
import { isSharingOn, SHARING_IS_OFF } from './is-sharing-on';
import { byTopic, errorWithText, leaderBeside, sharerRequest } from './sharer-request';

/** ShareAcknowledge: a share group member acknowledges records. Responds once the acknowledgements are persisted. */
export const shareAcknowledgeApi: ApiHandler<typeof shareAcknowledge> = {
  api: shareAcknowledge,
  async handle(request, { broker, connection }) {
    if (!isSharingOn(broker)) return { ...SHARING_IS_OFF, responses: [], nodeEndpoints: [] };
    const answered = await broker.shares.members.acknowledge(sharerRequest(request, connection));
    if (!answered.ok) return { ...errorWithText(answered.error.code), responses: [], nodeEndpoints: [] };
    const { lockMs, outcomes } = answered.value;
    const image = broker.image();
    const hints = new LeaderHints(image, connection.listenerName);
    const responses = byTopic(
      outcomes.map((outcome) => {
        const { topicId, partition: partitionIndex, error } = outcome;
        const currentLeader = leaderBeside(hints, image, outcome);
        return { topicId, answer: { partitionIndex, ...errorWithText(error), currentLeader } };
      }),
    );
    return { acquisitionLockTimeoutMs: lockMs, responses, nodeEndpoints: hints.endpoints() };
  },
};
