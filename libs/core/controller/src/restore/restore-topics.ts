import type { MetadataImage, MetadataRecord } from '@milena/metadata';
import {
  failure,
  METADATA_TOPIC_ID,
  NO_OFFSET,
  success,
  ZERO_UUID,
  type RemoteLogState,
  type Result,
  type Uuid,
} from '@milena/model';
import type { Decision } from '../decision';
import { malformedStateError } from '../remote-log/remote-log-change-error';
import { createTopics, type CreateTopicsContext } from '../topics/create-topics';
import { reachableReplicationFactor } from '../topics/reachable-replication-factor';
import type { RestoreResponse } from './update-restore';

/** A topic of a backup. */
export interface RestorableTopic {
  readonly name: string;
  readonly topicId: Uuid;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  /** The first leader epoch of all partitions. It must be above every epoch in the topic's objects. */
  readonly leaderEpoch: number;
  readonly configs: ReadonlyMap<string, string>;
  /** The remote logs, by partition index. */
  readonly remoteLogs: ReadonlyMap<number, RemoteLogState>;
}

/** RestoreTopics request. */
export interface RestoreTopicsRequest {
  readonly principal: string;
  readonly topics: readonly RestorableTopic[];
  /** Whether the topics are copies with new ids. Only those are accepted while no restore is in progress. */
  readonly hasNewIds: boolean;
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

type Context = Omit<CreateTopicsContext, 'newTopicId'>;

/**
 * Creates the topics of a backup, all or none. Responds with their replication factors, which are lowered to what the
 * brokers allow. A topic and its remote logs are one batch: a leader that saw the topic alone would start an empty remote
 * log, and delete the objects as garbage. A topic that exists with its id is left as it is.
 */
export function restoreTopics(
  image: MetadataImage,
  request: RestoreTopicsRequest,
  context: Context,
): Decision<RestoreResponse<readonly number[]>> {
  const topics = request.topics.map((topic) => {
    const replicationFactor =
      image.topicById(topic.topicId)?.replicationFactor ??
      reachableReplicationFactor(image, topic.replicationFactor, context.defaults);
    return { ...topic, replicationFactor };
  });
  const missing = topics.filter(({ name, topicId }) => image.topicByName(name)?.id !== topicId);
  const records = topicRecords(image, { ...request, topics: missing }, context);
  return {
    records: records.ok && !request.validateOnly ? records.value : [],
    respond: (appended) => ({
      result: records.ok ? success(topics.map(({ replicationFactor }) => replicationFactor)) : records,
      metadataOffset: appended?.lastOffset ?? NO_OFFSET,
    }),
  };
}

function topicRecords(
  image: MetadataImage,
  request: RestoreTopicsRequest,
  context: Context,
): Result<readonly MetadataRecord[]> {
  const { topics, validateOnly, hasNewIds } = request;
  if (!validateOnly && !hasNewIds && image.restore?.isComplete !== false)
    return failure('INVALID_REQUEST', 'no restore is in progress');
  const ids = new Map(topics.map(({ name, topicId }) => [name, topicId]));
  const epochs = new Map(topics.map(({ topicId, leaderEpoch }) => [topicId, leaderEpoch]));
  if (epochs.size < topics.length) return failure('INVALID_REQUEST', 'two topics have the same id');
  const creatable = topics.map(({ name, partitionCount, replicationFactor, configs }) => ({
    name,
    partitions: partitionCount,
    replicationFactor,
    assignments: [],
    configs: [...configs].map(([key, value]) => ({ name: key, value })),
  }));
  const creation = createTopics(
    image,
    { ...request, topics: creatable, validateOnly: false },
    { ...context, newTopicId: (name) => ids.get(name) ?? ZERO_UUID },
  );
  for (const { name, result } of creation.respond(undefined).topics)
    if (!result.ok) return failure(result.error.code, `cannot restore topic '${name}': ${result.error.message}`);
  const records = creation.records.map((record) =>
    record.type === 'PartitionRecord' ? { ...record, leaderEpoch: epochs.get(record.topicId) ?? 0 } : record,
  );
  for (const topic of topics) {
    const reason = topicError(image, topic);
    if (reason !== undefined) return failure('INVALID_REQUEST', `cannot restore topic '${topic.name}': ${reason}`);
    for (const [partitionId, state] of topic.remoteLogs)
      records.push({ type: 'RemoteLogRecord', topicId: topic.topicId, partitionId, ...state });
  }
  return success(records);
}

function topicError(image: MetadataImage, topic: RestorableTopic): string | undefined {
  const { topicId, partitionCount, leaderEpoch, remoteLogs } = topic;
  if (topicId === ZERO_UUID || topicId === METADATA_TOPIC_ID || image.topicById(topicId) !== undefined)
    return `its id ${topicId} is in use`;
  if (image.remoteTombstones.has(topicId))
    return 'it was deleted from this cluster, and the brokers have not finished with that yet';
  for (const [index, state] of remoteLogs) {
    const reason = index < partitionCount ? malformedStateError({ state, leaderEpoch }) : 'it does not exist';
    if (reason !== undefined) return `the remote log of partition ${index} is invalid: ${reason}`;
  }
  return undefined;
}
