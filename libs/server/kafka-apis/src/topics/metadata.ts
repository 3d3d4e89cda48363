import { metadata, NO_AUTHORIZED_OPERATIONS, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { topicNameError } from '@milena/controller';
import { isInternalTopic, type MetadataImage, type TopicImage } from '@milena/metadata';
import { errorCode, ZERO_UUID, type ErrorName, type Uuid } from '@milena/model';
import type { ApiHandler, RequestContext } from '../api-handler';
import { controllerForClients, liveEndpoints, metadataEndpoints } from '../cluster/client-endpoints';
import { PartitionViews } from './partition-view';
import { mapInSlices } from '../map-in-slices';

type MetadataRequest = RequestOf<typeof metadata>;
type RequestedTopic = NonNullable<MetadataRequest['topics']>[number];
type TopicResponse = ResponseInputOf<typeof metadata>['topics'][number];

/** First version in which a topic can be requested by id (KIP-516). */
const TOPIC_IDS_SINCE = 12;

/**
 * Metadata: lists brokers, and topics with their leaders. Null topics means all; an empty list means none (all in
 * version 0). A missing topic is auto-created if both client and broker allow it. As in Kafka, the request that starts
 * the creation gets UNKNOWN_TOPIC_OR_PARTITION. Duplicate topics are described once.
 */
export const metadataApi: ApiHandler<typeof metadata> = {
  api: metadata,
  async handle(request, context) {
    const { broker, connection, apiVersion, access } = context;
    const requested = requestedTopics(request, apiVersion);
    const image = broker.image();
    const forbidden = requested === null ? new Set() : await createMissing(request, requested, context);
    const views = new PartitionViews(image, connection.listenerName);
    const withOperations = (topic: TopicResponse): TopicResponse =>
      request.includeTopicAuthorizedOperations
        ? { ...topic, topicAuthorizedOperations: access.operationBits('TOPIC', topic.name ?? '') }
        : topic;
    const describe = (wanted: RequestedTopic): TopicResponse => {
      const topic = topicResponse(wanted, views, apiVersion);
      if (
        topic.name === null ||
        (!forbidden.has(topic.name) && access.denial('DESCRIBE', 'TOPIC', topic.name) === undefined)
      )
        return withOperations(topic);
      return absentTopic(
        'TOPIC_AUTHORIZATION_FAILED',
        apiVersion < TOPIC_IDS_SINCE ? topic.name : wanted.name,
        wanted.topicId,
      );
    };
    const topics =
      requested === null
        ? await mapInSlices(context, await visibleTopics(image, context), (topic) =>
            withOperations(knownTopic(topic, views)),
          )
        : await mapInSlices(context, await distinctTopics(requested, image, context), describe);
    return {
      brokers: metadataEndpoints(broker, connection.listenerName),
      clusterId: broker.clusterId,
      controllerId: controllerForClients(liveEndpoints(image, connection.listenerName), broker.nodeId),
      topics,
      clusterAuthorizedOperations: request.includeClusterAuthorizedOperations
        ? access.operationBits('CLUSTER')
        : NO_AUTHORIZED_OPERATIONS,
    };
  },
};

function requestedTopics({ topics }: MetadataRequest, version: number): readonly RequestedTopic[] | null {
  if (topics === null || (version === 0 && topics.length === 0)) return null;
  if (version < TOPIC_IDS_SINCE) return topics;
  // As in Kafka, an id takes precedence over a name: the Java client sends an empty name with each id, not null.
  return topics.map((topic) => (topic.topicId === ZERO_UUID ? topic : { ...topic, name: null }));
}

/** Starts creating the missing topics. Resolves to the names of those that the caller is not authorized to create. */
async function createMissing(
  request: MetadataRequest,
  requested: readonly RequestedTopic[],
  context: RequestContext,
): Promise<ReadonlySet<string>> {
  const { broker, topicAutoCreation, access } = context;
  if (!request.allowAutoTopicCreation || !broker.config.server.boolean('auto.create.topics.enable')) return new Set();
  const image = broker.image();
  const forbidden = new Set<string>();
  const allowed: string[] = [];
  await mapInSlices(context, requested, ({ name }) => {
    if (name === null || image.topicByName(name) !== undefined) return;
    if (access.denial('DESCRIBE', 'TOPIC', name) ?? access.topicDenial('CREATE', name)) forbidden.add(name);
    else allowed.push(name);
  });
  if (allowed.length > 0) topicAutoCreation.beginWithDefaults(allowed, context);
  return forbidden;
}

/** The topics that the client may describe, sorted by name. */
async function visibleTopics(image: MetadataImage, context: RequestContext): Promise<readonly TopicImage[]> {
  const topics = await mapInSlices(context, image.topics(), (topic) =>
    context.access.may('DESCRIBE', 'TOPIC', topic.name) ? topic : undefined,
  );
  return topics.filter((topic) => topic !== undefined).sort((left, right) => (left.name < right.name ? -1 : 1));
}

/**
 * Removes duplicate topics, also if one is requested both by name and by id. An unknown topic is keyed by the name or
 * id that was requested.
 */
async function distinctTopics(
  requested: readonly RequestedTopic[],
  image: MetadataImage,
  context: RequestContext,
): Promise<Iterable<RequestedTopic>> {
  const nameOf = ({ name, topicId }: RequestedTopic) => name ?? image.topicById(topicId)?.name ?? topicId;
  const distinct = new Map<string, RequestedTopic>();
  await mapInSlices(context, requested, (topic) => distinct.set(nameOf(topic), topic));
  return distinct.values();
}

function topicResponse({ name, topicId }: RequestedTopic, views: PartitionViews, version: number): TopicResponse {
  if (name === null) {
    if (version < TOPIC_IDS_SINCE) return absentTopic('INVALID_REQUEST', '', topicId);
    const topic = views.image.topicById(topicId);
    return topic === undefined ? absentTopic('UNKNOWN_TOPIC_ID', null, topicId) : knownTopic(topic, views);
  }
  const topic = views.image.topicByName(name);
  if (topic !== undefined) return knownTopic(topic, views);
  const isAllowed = topicNameError(name) === undefined;
  return absentTopic(isAllowed ? 'UNKNOWN_TOPIC_OR_PARTITION' : 'INVALID_TOPIC_EXCEPTION', name, ZERO_UUID);
}

function knownTopic(topic: TopicImage, views: PartitionViews): TopicResponse {
  const { name, id } = topic;
  return { errorCode: 0, name, topicId: id, isInternal: isInternalTopic(name), partitions: views.all(topic) };
}

function absentTopic(error: ErrorName, name: string | null, topicId: Uuid): TopicResponse {
  return { errorCode: errorCode(error), name, topicId, partitions: [] };
}
