import * as api from '@milena/kafka-protocol';
import { errorCode, ZERO_UUID } from '@milena/model';
import { clusterOr, to, topic, topicOf, type AnyPermission, type Check, type TopicItem } from './permission';

/** Who may see a topic is told that there is none before he is told that he may not delete it. */
const deletable: Check<TopicItem> = clusterOr('DELETE', (item, context) => {
  if (typeof item === 'object' && item.name !== null && item.topicId !== ZERO_UUID) return 'INVALID_REQUEST';
  const isThere = context.broker.image().topicByName(topicOf(item, context) ?? '') !== undefined;
  return topic('DESCRIBE')(item, context) ?? (isThere ? topic('DELETE')(item, context) : 'UNKNOWN_TOPIC_OR_PARTITION');
});

const UNTOLD = {
  topicConfigErrorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'),
  numPartitions: -1,
  replicationFactor: -1,
  configs: [],
};

/** Records and topics. */
export const TOPIC_PERMISSIONS: readonly AnyPermission[] = [
  to(api.produce)
    .needs(({ transactionalId: id }, { access }) =>
      id === null ? undefined : access.denial('WRITE', 'TRANSACTIONAL_ID', id),
    )
    .each('topicData', topic('WRITE')),
  // Their handlers ask: for READ, because a session has topics that the request has not; for DESCRIBE, because no topic means all.
  to(api.fetch),
  to(api.metadata),
  to(api.describeTopicPartitions),
  to(api.listOffsets).each('topics', topic('DESCRIBE')),
  to(api.offsetForLeaderEpoch).each('topics', clusterOr('CLUSTER_ACTION', topic('DESCRIBE'))),
  to(api.describeProducers).each('topics', topic('READ')),
  to(api.deleteRecords).changes().each('topics', topic('DELETE')),
  to(api.createPartitions).changes().each('topics', topic('ALTER')),
  to(api.deleteTopics).changes().each('topics', deletable).each('topicNames', deletable),
  to(api.createTopics)
    .changes()
    .each('topics', ({ name }, { access }) => access.topicDenial('CREATE', name))
    .shows(({ topics }, { access }) => ({
      topics: topics.map((made) =>
        made.errorCode !== 0 || access.may('DESCRIBE_CONFIGS', 'TOPIC', made.name) ? made : { ...made, ...UNTOLD },
      ),
    })),
];
