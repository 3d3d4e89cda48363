import * as api from '@milena/kafka-protocol';
import { errorCode, ZERO_UUID } from '@milena/model';
import { clusterOr, to, topic, topicOf, type AnyPermission, type Check, type TopicItem } from './permission';

/**
 * Checks a topic deletion. A caller who may describe a missing topic gets UNKNOWN_TOPIC_OR_PARTITION rather than a
 * denial of DELETE.
 */
const deletable: Check<TopicItem> = clusterOr('DELETE', (item, context) => {
  if (typeof item === 'object' && item.name !== null && item.topicId !== ZERO_UUID) return 'INVALID_REQUEST';
  const isThere = context.broker.image().topicByName(topicOf(item, context) ?? '') !== undefined;
  return topic('DESCRIBE')(item, context) ?? (isThere ? topic('DELETE')(item, context) : 'UNKNOWN_TOPIC_OR_PARTITION');
});

const CONFIGS_DENIED = {
  topicConfigErrorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'),
  numPartitions: -1,
  replicationFactor: -1,
  configs: [],
};

/** The ACL rules of the record and topic APIs. */
export const TOPIC_PERMISSIONS: readonly AnyPermission[] = [
  to(api.produce)
    .needs(({ transactionalId: id }, { access }) =>
      id === null ? undefined : access.denial('WRITE', 'TRANSACTIONAL_ID', id),
    )
    .each('topicData', topic('WRITE')),
  // Checked in the handlers: Fetch checks READ, because a session contains topics that the request does not list; the
  // other two check DESCRIBE, because a request without topics means all topics.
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
    .filtersResponse(({ topics }, { access }) => ({
      topics: topics.map((made) =>
        made.errorCode !== 0 || access.may('DESCRIBE_CONFIGS', 'TOPIC', made.name)
          ? made
          : { ...made, ...CONFIGS_DENIED },
      ),
    })),
];
