import { encodePartitions } from '@milena/group-metadata';
import { shareGroupHeartbeat } from '@milena/kafka-protocol';
import { errorCode, errorInfo } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { clientHost } from '../client-host';
import { areShareGroupsEnabled, SHARE_GROUPS_DISABLED } from './are-share-groups-enabled';

/** ShareGroupHeartbeat: a share group member joins, heartbeats or leaves, and receives its assignment. */
export const shareGroupHeartbeatApi: ApiHandler<typeof shareGroupHeartbeat> = {
  api: shareGroupHeartbeat,
  async handle(request, { broker, clientId, connection }) {
    if (!areShareGroupsEnabled(broker)) return SHARE_GROUPS_DISABLED;
    const { groupId, memberId, memberEpoch, rackId, subscribedTopicNames: topicNames } = request;
    const response = await broker.shares.groups.heartbeat({
      groupId,
      memberId,
      memberEpoch,
      ...(rackId === null ? {} : { rackId }),
      ...(topicNames === null ? {} : { topicNames }),
      clientId: clientId ?? '',
      clientHost: clientHost(connection.remoteAddress),
    });
    const { error, message, assigned } = response;
    return {
      errorCode: errorCode(error),
      errorMessage: error === 'NONE' ? null : (message ?? errorInfo(error).text),
      memberId: response.memberId === '' ? null : response.memberId,
      memberEpoch: response.memberEpoch,
      heartbeatIntervalMs: response.heartbeatIntervalMs,
      assignment: assigned === undefined ? null : { topicPartitions: encodePartitions(assigned) },
    };
  },
};
