import { offsetCommit } from '@milena/kafka-protocol';
import type { ErrorName } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { offsetsToCommit, commitResponseTopics } from './offsets-to-commit';
import { mapInSlices } from '../map-in-slices';

/** First version that supports member epochs and GROUP_ID_NOT_FOUND (KIP-848). */
const MEMBER_EPOCHS_SINCE = 9;
/** First version that identifies topics by id. */
const TOPIC_IDS_SINCE = 10;

/** OffsetCommit: passes the offsets of existing partitions to the group coordinator, and rejects the others. */
export const offsetCommitApi: ApiHandler<typeof offsetCommit> = {
  api: offsetCommit,
  async handle({ topics, ...request }, context) {
    const { broker, apiVersion } = context;
    const image = broker.image();
    const requested = await mapInSlices(context, topics, (topic) =>
      offsetsToCommit(topic, image, apiVersion >= TOPIC_IDS_SINCE),
    );
    const known = requested.flatMap(({ known: commit }) => (commit.partitions.length === 0 ? [] : [commit]));
    const { groupInstanceId, retentionTimeMs } = request;
    const committed =
      known.length === 0
        ? []
        : (
            await broker.groups.commitOffsets({
              groupId: request.groupId,
              generationId: request.generationIdOrMemberEpoch,
              memberId: request.memberId,
              ...(groupInstanceId === null ? {} : { groupInstanceId }),
              knowsMemberEpochs: apiVersion >= MEMBER_EPOCHS_SINCE,
              ...(retentionTimeMs < 0 ? {} : { retentionTimeMs }),
              topics: known,
            })
          ).topics;
    const topicResponses = commitResponseTopics(requested, committed, (error) => forVersion(error, apiVersion));
    return { topics: topicResponses };
  },
};

/** Maps GROUP_ID_NOT_FOUND to ILLEGAL_GENERATION for versions that do not support it. */
function forVersion(error: ErrorName, version: number): ErrorName {
  return error === 'GROUP_ID_NOT_FOUND' && version < MEMBER_EPOCHS_SINCE ? 'ILLEGAL_GENERATION' : error;
}
