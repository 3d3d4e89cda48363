import { txnOffsetCommit } from '@milena/kafka-protocol';
import { producerId, type ErrorName } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { offsetsToCommit, commitResponseTopics } from '../groups/offsets-to-commit';
import { producerError, mapRetriableCoordinatorError } from './producer-errors';

/** TxnOffsetCommit never returns PRODUCER_FENCED: it returns INVALID_PRODUCER_EPOCH, which makes the client abort. */
const KNOWN_ERRORS = { fencedSince: Infinity, abortableSince: 4 };
/** First version that implicitly adds the group's offsets partition to the transaction (KIP-890). */
const ADDS_GROUP_SINCE = 5;
/**
 * First version that identifies topics by id, and that can return GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319).
 */
const TOPIC_IDS_SINCE = 6;

/** TxnOffsetCommit: commits a group's offsets within a transaction. They take effect when the transaction commits. */
export const txnOffsetCommitApi: ApiHandler<typeof txnOffsetCommit> = {
  api: txnOffsetCommit,
  async handle({ topics, transactionalId, groupInstanceId, ...request }, { broker, apiVersion }) {
    const image = broker.image();
    const requested = topics.map((topic) => offsetsToCommit(topic, image, apiVersion >= TOPIC_IDS_SINCE));
    const known = requested.flatMap(({ known: commit }) => (commit.partitions.length === 0 ? [] : [commit]));
    const transaction = {
      producerId: producerId(Math.max(0, request.producerId)),
      producerEpoch: request.producerEpoch,
    };
    const commit = {
      groupId: request.groupId,
      generationId: request.generationIdOrMemberEpoch,
      memberId: request.memberId,
      ...(groupInstanceId === null ? {} : { groupInstanceId }),
      transaction,
      topics: known,
    };
    const verifyOnly = apiVersion < ADDS_GROUP_SINCE;
    const committed = await broker.groups.commitTransactionOffsets(commit, async ({ topic, partition }) => {
      const partitions = [{ topic, partitions: [partition] }];
      const error = await broker.transactions.admit({ transactionalId, ...transaction, verifyOnly, partitions });
      return mapRetriableCoordinatorError(error, 'COORDINATOR_LOAD_IN_PROGRESS');
    });
    const topicResponses = commitResponseTopics(requested, committed.topics, (error) => forVersion(error, apiVersion));
    return { throttleTimeMs: 0, topics: topicResponses };
  },
};

function forVersion(error: ErrorName, version: number): ErrorName {
  const needsVersion6 = error === 'GROUP_ID_NOT_FOUND' || error === 'STALE_MEMBER_EPOCH';
  if (needsVersion6 && version < TOPIC_IDS_SINCE) return 'ILLEGAL_GENERATION';
  return producerError(error, version, KNOWN_ERRORS);
}
