import { topicNameError } from '@milena/controller';
import { decodeTasks, encodeTasks, type InternalTopic } from '@milena/group-metadata';
import type { StreamsHeartbeatResponse, StreamsStatusCode } from '@milena/groups';
import { streamsGroupHeartbeat, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { isInternalTopic } from '@milena/metadata';
import { errorCode, errorInfo } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { clientHost } from '../client-host';
import { isRebalanceProtocolEnabled } from './group-protocol';
import { offsetsFrom } from './task-offsets';

type Request = RequestOf<typeof streamsGroupHeartbeat>;
type Response = ResponseInputOf<typeof streamsGroupHeartbeat>;

/** First version that supports the MISSING_CLIENT_TAGS status. */
const CLIENT_TAG_STATUS_SINCE = 1;
/** Fixed values: Kafka 4.4 does not expose these settings, and does not assign warm-up tasks yet. */
const TASK_OFFSET_INTERVAL_MS = 60_000;
const ACCEPTABLE_RECOVERY_LAG = 10_000;

const STATUS_CODES: Readonly<Record<StreamsStatusCode, number>> = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
};

/**
 * StreamsGroupHeartbeat: a Kafka Streams member joins, heartbeats or leaves, and receives its tasks. Missing internal
 * topics are created in the background; a later heartbeat finds them or reports why creation failed.
 */
export const streamsGroupHeartbeatApi: ApiHandler<typeof streamsGroupHeartbeat> = {
  api: streamsGroupHeartbeat,
  async handle(request, { broker, apiVersion, clientId, connection, topicAutoCreation, access }) {
    if (!isRebalanceProtocolEnabled('streams', broker)) return errorResponse('UNSUPPORTED_VERSION');
    const { activeTasks, standbyTasks, warmupTasks } = request;
    const roles = [activeTasks, standbyTasks, warmupTasks].filter((tasks) => tasks !== null);
    if (roles.length % 3 !== 0)
      return errorResponse(
        'INVALID_REQUEST',
        'active, standby and warm-up tasks must be either all null or all non-null',
      );
    const problem = topicProblem(request);
    if (problem !== undefined) return errorResponse('STREAMS_INVALID_TOPOLOGY', problem);
    const response = await broker.groups.streamsHeartbeat({
      ...changedFields(request),
      groupId: request.groupId,
      memberId: request.memberId,
      memberEpoch: request.memberEpoch,
      endpointEpoch: request.endpointInformationEpoch,
      shutsDown: request.shutdownApplication,
      knowsClientTagStatus: apiVersion >= CLIENT_TAG_STATUS_SINCE,
      clientId: clientId ?? '',
      clientHost: clientHost(connection.remoteAddress),
    });
    if (response.error !== 'NONE') return errorResponse(response.error, response.message);
    const missing = response.missingTopics.map(creatable);
    const forbidden = new Set(missing.filter(({ name }) => access.topicDenial('CREATE', name)));
    const failures = topicAutoCreation.begin(
      missing.filter((topic) => !forbidden.has(topic)),
      { connection, clientId },
    );
    return accepted(response, [...failures, ...[...forbidden].map(({ name }) => `${name} (not allowed)`)]);
  },
};

function errorResponse(error: StreamsHeartbeatResponse['error'], message?: string): Response {
  return { errorCode: errorCode(error), errorMessage: message ?? errorInfo(error).text, status: [] };
}

function accepted(response: StreamsHeartbeatResponse, failures: readonly string[]): Response {
  const { memberId, memberEpoch, heartbeatIntervalMs, statuses, assigned, endpointEpoch, endpoints } = response;
  const failed = failures.length === 0 ? '' : `; Creation failed: ${failures.join(', ')}.`;
  const isMember = memberEpoch >= 0;
  return {
    errorCode: 0,
    memberId,
    memberEpoch,
    heartbeatIntervalMs,
    ...(isMember && {
      taskOffsetIntervalMs: TASK_OFFSET_INTERVAL_MS,
      acceptableRecoveryLag: ACCEPTABLE_RECOVERY_LAG,
    }),
    status: statuses.map(({ code, detail }) => ({
      statusCode: STATUS_CODES[code],
      statusDetail: code === 'MISSING_INTERNAL_TOPICS' ? `${detail}${failed}` : detail,
    })),
    ...(assigned !== undefined && {
      activeTasks: encodeTasks(assigned.active),
      standbyTasks: encodeTasks(assigned.standby),
      warmupTasks: encodeTasks(assigned.warmup),
    }),
    endpointInformationEpoch: endpointEpoch,
    partitionsByUserEndpoint:
      endpoints?.map(({ endpoint, active, standby }) => ({
        userEndpoint: endpoint,
        activePartitions: active,
        standbyPartitions: standby,
      })) ?? null,
  };
}

/** The fields that the heartbeat sets. Null and -1 mean unchanged since the last heartbeat. */
function changedFields(request: Request) {
  const { instanceId, rackId, rebalanceTimeoutMs, topology, processId, userEndpoint, clientTags } = request;
  const { activeTasks, standbyTasks, warmupTasks, taskOffsets, taskEndOffsets } = request;
  const hasTasks = activeTasks !== null && standbyTasks !== null && warmupTasks !== null;
  return {
    ...(instanceId === null ? {} : { instanceId }),
    ...(rackId === null ? {} : { rackId }),
    ...(rebalanceTimeoutMs === -1 ? {} : { rebalanceTimeoutMs }),
    ...(topology === null ? {} : { topology }),
    ...(hasTasks && {
      owned: { active: decodeTasks(activeTasks), standby: decodeTasks(standbyTasks), warmup: decodeTasks(warmupTasks) },
    }),
    ...(processId === null ? {} : { processId }),
    ...(userEndpoint === null ? {} : { userEndpoint }),
    ...(clientTags === null ? {} : { clientTags }),
    ...(taskOffsets === null ? {} : { taskOffsets: offsetsFrom(taskOffsets) }),
    ...(taskEndOffsets === null ? {} : { taskEndOffsets: offsetsFrom(taskEndOffsets) }),
  };
}

/** Returns an error message if the topology uses Kafka's internal topics or invalid topic names. */
function topicProblem({ topology }: Request): string | undefined {
  const names = topology?.subtopologies.flatMap((subtopology) => [
    ...subtopology.sourceTopics,
    ...subtopology.repartitionSinkTopics,
    ...subtopology.repartitionSourceTopics.map(({ name }) => name),
    ...subtopology.stateChangelogTopics.map(({ name }) => name),
  ]);
  const prohibited = [...new Set(names)].filter(isInternalTopic);
  if (prohibited.length > 0)
    return `Use of Kafka internal topics ${prohibited.join(',')} in a Kafka Streams topology is prohibited.`;
  const invalid = [...new Set(names)].filter((name) => topicNameError(name) !== undefined);
  return invalid.length === 0 ? undefined : `Topic names ${invalid.join(',')} are not valid topic names.`;
}

function creatable({ name, partitions, replicationFactor, topicConfigs }: InternalTopic) {
  const configs = topicConfigs.map(({ key, value }) => ({ name: key, value }));
  return { name, partitions, replicationFactor: replicationFactor === 0 ? -1 : replicationFactor, configs };
}
