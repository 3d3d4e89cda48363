import { shareFetch, type ResponseInputOf } from '@milena/kafka-protocol';
import type { ApiHandler } from '../api-handler';
import { LeaderHints } from '../records/leader-hints';
import { areShareGroupsEnabled, SHARE_GROUPS_DISABLED } from './are-share-groups-enabled';
import { byTopic, errorWithText, currentLeaderField, shareSessionRequest } from './share-session-request';

type PartitionResponse = ResponseInputOf<typeof shareFetch>['responses'][number]['partitions'][number];

/** The acquire mode that never exceeds the requested number of records, even to complete a batch (KIP-1206). */
const STRICT = 1;
const NOTHING = { records: Buffer.alloc(0), acquired: [], error: 'NONE' } as const;

/** ShareFetch: a share group member acknowledges records and acquires new ones. */
export const shareFetchApi: ApiHandler<typeof shareFetch> = {
  api: shareFetch,
  async handle(request, { broker, connection, access }) {
    if (!areShareGroupsEnabled(broker)) return { ...SHARE_GROUPS_DISABLED, responses: [], nodeEndpoints: [] };
    const responded = await broker.shares.members.fetch({
      ...shareSessionRequest(request, connection),
      added: request.topics.flatMap(({ topicId, partitions }) =>
        partitions.map(({ partitionIndex: partition }) => ({ topicId, partition })),
      ),
      removed: request.forgottenTopicsData.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => ({ topicId, partition })),
      ),
      mayRead({ topicId }) {
        const topic = broker.image().topicById(topicId);
        return topic === undefined || access.may('READ', 'TOPIC', topic.name);
      },
      maxWaitMs: request.maxWaitMs,
      minBytes: request.minBytes,
      maxBytes: Math.min(request.maxBytes, broker.config.server.number('fetch.max.bytes')),
      recordsMax: request.maxRecords,
      batchSize: request.batchSize,
      isStrict: request.shareAcquireMode === STRICT,
    });
    if (!responded.ok) return { ...errorWithText(responded.error.code), responses: [], nodeEndpoints: [] };
    const { lockMs, outcomes, fetched } = responded.value;
    const image = broker.image();
    const hints = new LeaderHints(image, connection.listenerName);
    const outcomesByKey = new Map(outcomes.map((outcome) => [`${outcome.topicId}:${outcome.partition}`, outcome]));
    const partitions = new Map([...outcomesByKey].map(([name, outcome]) => [name, { ...outcome, ...NOTHING }]));
    const all = new Map([
      ...partitions,
      ...fetched.map((each) => [`${each.topicId}:${each.partition}`, each] as const),
    ]);
    const responses = byTopic(
      [...all].map(([name, { topicId, partition, error, records, acquired }]) => {
        const acknowledged = errorWithText(outcomesByKey.get(name)?.error ?? 'NONE');
        const response: PartitionResponse = {
          partitionIndex: partition,
          ...errorWithText(error),
          acknowledgeErrorCode: acknowledged.errorCode,
          acknowledgeErrorMessage: acknowledged.errorMessage,
          currentLeader: currentLeaderField(hints, image, { topicId, partition, error }),
          records,
          acquiredRecords: acquired,
        };
        return { topicId, response };
      }),
    );
    return { acquisitionLockTimeoutMs: lockMs, responses, nodeEndpoints: hints.endpoints() };
  },
};
