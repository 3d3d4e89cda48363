import { encodePartitions, type Partitions } from '@milena/group-metadata';
import { consumerGroupHeartbeat, type RequestOf } from '@milena/kafka-protocol';
import { errorCode, errorInfo } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { clientHost } from '../client-host';
import { distinctPartitions } from '../distinct-partitions';
import { isRebalanceProtocolEnabled } from './group-protocol';

type Request = RequestOf<typeof consumerGroupHeartbeat>;

/** First version in which members generate their own member ids (KIP-1082). */
const OWN_IDS_SINCE = 1;
const JOINS = 0;
const LEAVES = -1;

/** ConsumerGroupHeartbeat (KIP-848): a member joins, heartbeats or leaves, and receives its assignment. */
export const consumerGroupHeartbeatApi: ApiHandler<typeof consumerGroupHeartbeat> = {
  api: consumerGroupHeartbeat,
  async handle(request, { broker, access, apiVersion, clientId, connection, disconnectedMembers }) {
    if (!isRebalanceProtocolEnabled('consumer', broker)) return { errorCode: errorCode('UNSUPPORTED_VERSION') };
    if (request.memberId === '' && request.memberEpoch === JOINS && apiVersion >= OWN_IDS_SINCE) {
      return { errorCode: errorCode('INVALID_REQUEST'), errorMessage: 'the member id must not be empty' };
    }
    const member = {
      groupId: request.groupId,
      clientId: clientId ?? '',
      clientHost: clientHost(connection.remoteAddress),
    };
    disconnectedMembers.recordActivity(request, connection);
    const { error, message, memberId, memberEpoch, heartbeatIntervalMs, assigned } =
      await broker.groups.consumerHeartbeat({
        ...changedFields(request),
        ...member,
        mayDescribe: access.isChecked ? (topic) => access.may('DESCRIBE', 'TOPIC', topic) : undefined,
        memberId: request.memberId,
        memberEpoch: request.memberEpoch,
      });
    if (request.memberEpoch === JOINS && request.instanceId === null && error === 'NONE') {
      const goodbye = { ...member, memberId, memberEpoch: LEAVES, mayDescribe: undefined };
      disconnectedMembers.joined(goodbye, connection, () => broker.groups.consumerHeartbeat(goodbye));
    }
    return {
      errorCode: errorCode(error),
      errorMessage: error === 'NONE' ? null : (message ?? errorInfo(error).text),
      memberId: memberId === '' ? null : memberId,
      memberEpoch,
      heartbeatIntervalMs,
      assignment: assigned === undefined ? null : { topicPartitions: encodePartitions(assigned) },
    };
  },
};

/** The fields that the heartbeat sets. Null and -1 mean unchanged since the last heartbeat. */
function changedFields(request: Request) {
  const { instanceId, rackId, rebalanceTimeoutMs, serverAssignor, topicPartitions } = request;
  const { subscribedTopicNames: topicNames, subscribedTopicRegex: topicPattern } = request;
  return {
    ...(instanceId === null ? {} : { instanceId }),
    ...(rackId === null ? {} : { rackId }),
    ...(rebalanceTimeoutMs === -1 ? {} : { rebalanceTimeoutMs }),
    ...(topicNames === null ? {} : { topicNames }),
    ...(topicPattern === null ? {} : { topicPattern }),
    ...(serverAssignor === null ? {} : { serverAssignor }),
    ...(topicPartitions === null ? {} : { owned: ownedPartitions(topicPartitions) }),
  };
}

function ownedPartitions(topics: NonNullable<Request['topicPartitions']>): Partitions {
  const owned = topics.filter(({ partitions }) => partitions.length > 0);
  return distinctPartitions(owned.map(({ topicId, partitions }) => ({ topic: topicId, partitions })));
}
