import {
  isInternalTopic,
  isReadOnlyMirror,
  type MetadataImage,
  type MetadataRecord,
  type MirrorLink,
} from '@milena/metadata';
import { failure, success, type Failure, type Result } from '@milena/model';
import type { AlterConfigsContext } from '../configs/decide-configs';
import { incrementalAlterConfigs } from '../configs/incremental-alter-configs';
import { errorOf, type Decision, type UnfinishedSweep } from '../decision';
import { addPartitions } from '../topics/create-partitions';
import { createTopics, MAX_NEW_PARTITIONS, type CreateTopicsContext } from '../topics/create-topics';
import { reachableReplicationFactor } from '../topics/reachable-replication-factor';
import { findSyncedLink, mirrorDecision } from './mirror-decision';
import { newMirrorRecord } from './mirror-records';
import {
  MIRROR_SYNC_TOPICS_MAX,
  type MirrorBatchResponse,
  type SyncedMirrorTopic,
  type SyncMirrorTopicsRequest,
} from './mirror-requests';

/** The inputs of `syncMirrorTopics` other than the image and the request. */
export interface SyncMirrorTopicsContext extends CreateTopicsContext, AlterConfigsContext {
  readonly wallMs: number;
}

/** The records and the results, by topic name, of one kind of change. */
interface Step {
  readonly records: readonly MetadataRecord[];
  readonly results: readonly { readonly name: string; readonly result: Result<unknown> }[];
  readonly unfinished?: UnfinishedSweep;
}

const NO_CALLER = { principal: '', validateOnly: false, timeoutMs: 0 };

/**
 * Creates mirror topics, and gives existing ones the partitions and configs of their source. The request fails with
 * INVALID_UPDATE_VERSION if the link has changed, or is neither active nor promoting. A topic fails with
 * TOPIC_ALREADY_EXISTS if another topic has its name, with INVALID_UPDATE_VERSION if its state has changed, or with an
 * error of CreateTopics, CreatePartitions or IncrementalAlterConfigs.
 */
export function syncMirrorTopics(
  image: MetadataImage,
  request: SyncMirrorTopicsRequest,
  context: SyncMirrorTopicsContext,
): Decision<MirrorBatchResponse> {
  const { topics } = request;
  const found = findSyncedLink(image, request);
  if (!found.ok) return mirrorDecision([], found);
  const link = found.value;
  if (topics.length > MIRROR_SYNC_TOPICS_MAX || new Set(topics.map(({ name }) => name)).size < topics.length)
    return mirrorDecision([], failure('INVALID_REQUEST', `more than ${MIRROR_SYNC_TOPICS_MAX} topics, or duplicates`));
  const errors = new Map(topics.map((topic) => [topic.name, topicError(image, link, topic)]));
  const accepted = topics.filter(({ name }) => errors.get(name) === undefined);
  const missing = accepted.filter(({ name }) => image.topicByName(name) === undefined);
  const existing = accepted.filter(({ version }) => version > 0);
  const configured = configStep(image, existing, context);
  const steps = [creationStep(image, link, missing, context), partitionStep(image, existing, context), configured];
  for (const { name, result } of steps.flatMap(({ results }) => results))
    if (!result.ok) errors.set(name, result.error);
  const results = [...errors.values()].map((error): Result<null> => (error ? { ok: false, error } : success(null)));
  const records = steps.flatMap((step) => step.records);
  return {
    ...mirrorDecision(records, success(results)),
    ...(configured.unfinished && { unfinished: configured.unfinished }),
  };
}

function topicError(image: MetadataImage, link: MirrorLink, topic: SyncedMirrorTopic): Failure | undefined {
  const { name, sourceTopicId, version, partitionCount } = topic;
  if (isInternalTopic(name)) return errorOf('INVALID_TOPIC_EXCEPTION', `cannot mirror internal topic '${name}'`);
  // One batch makes all partitions of a topic writable.
  if (partitionCount > MAX_NEW_PARTITIONS)
    return errorOf('INVALID_PARTITIONS', `cannot mirror topic '${name}': it has over ${MAX_NEW_PARTITIONS} partitions`);
  const local = image.topicByName(name);
  if (local === undefined)
    return version === 0 ? undefined : errorOf('INVALID_UPDATE_VERSION', `mirror topic '${name}' was deleted`);
  const mirror = image.mirrorTopic(local.id);
  if (mirror?.linkId !== link.id || mirror.sourceTopicId !== sourceTopicId)
    return errorOf('TOPIC_ALREADY_EXISTS', `topic '${name}' exists, and is not a mirror of this source topic`);
  // Version 0 is a repeated creation, which changes nothing.
  if (version === 0 || (version === mirror.version && isReadOnlyMirror(mirror))) return undefined;
  return errorOf('INVALID_UPDATE_VERSION', `mirror topic '${name}' is ${mirror.state}, with version ${mirror.version}`);
}

function creationStep(
  image: MetadataImage,
  link: MirrorLink,
  topics: readonly SyncedMirrorTopic[],
  context: SyncMirrorTopicsContext,
): Step {
  const creatable = topics.map(({ name, partitionCount, replicationFactor, configs }) => ({
    name,
    partitions: partitionCount,
    replicationFactor:
      link.settings.replicationFactor || reachableReplicationFactor(image, replicationFactor, context.defaults),
    assignments: [],
    configs: configs.filter(({ value }) => value !== undefined),
  }));
  const creation = createTopics(image, { ...NO_CALLER, topics: creatable }, context);
  const results = creation.respond(undefined).topics;
  const states = topics.flatMap(({ sourceTopicId }, index): MetadataRecord[] => {
    const result = results[index]?.result;
    const topicId = result?.ok === true ? result.value.topicId : undefined;
    return topicId === undefined
      ? []
      : [newMirrorRecord(link, { topicId, sourceTopicId, changedAtMs: context.wallMs })];
  });
  return { records: [...creation.records, ...states], results };
}

function partitionStep(
  image: MetadataImage,
  topics: readonly SyncedMirrorTopic[],
  context: SyncMirrorTopicsContext,
): Step {
  const growing = topics
    .filter(({ name, partitionCount }) => partitionCount > (image.topicByName(name)?.partitionCount ?? 0))
    .map(({ name, partitionCount }) => ({ name, count: partitionCount, assignments: undefined }));
  const decision = addPartitions(image, { ...NO_CALLER, topics: growing }, context, () => undefined);
  return { records: decision.records, results: decision.respond(undefined).topics };
}

function configStep(
  image: MetadataImage,
  topics: readonly SyncedMirrorTopic[],
  context: SyncMirrorTopicsContext,
): Step {
  const resources = topics.map(({ name, configs }) => ({
    resource: { type: 'TOPIC', name } as const,
    changes: configs.map(
      (config) => ({ ...config, operation: config.value === undefined ? 'DELETE' : 'SET' }) as const,
    ),
  }));
  const { respond, ...changes } = incrementalAlterConfigs(image, { ...NO_CALLER, resources }, context);
  const results = respond(undefined).resources.map(({ resource, result }) => ({ name: resource.name, result }));
  return { ...changes, results };
}
