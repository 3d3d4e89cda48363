import {
  isInternalTopic,
  isReadOnlyMirror,
  type MetadataImage,
  type MetadataRecord,
  type TopicImage,
} from '@milena/metadata';
import { failure, NO_OFFSET, success, type Failure, type Offset, type Result } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { errorOf, type Decision } from '../decision';
import { targetReplicas } from '../partitions/reassignment';
import { MAX_NEW_PARTITIONS } from './create-topics';
import { manualAssignmentError } from './manual-assignment';
import { newPartitionRecords } from './new-topic-records';
import { placementBrokers } from './placement-brokers';
import { placeReplicas } from './replica-placement';
import { protectedTopicError } from './schemas-topic-error';
import { unknownTopic } from './unknown-topic';

/** One topic of a CreatePartitions request. */
export interface PartitionsToCreate {
  readonly name: string;
  /** The new total partition count. */
  readonly count: number;
  /** The replicas of each new partition, preferred leader first; undefined for automatic placement. */
  readonly assignments: readonly (readonly number[])[] | undefined;
}

/** CreatePartitions. */
export interface CreatePartitionsRequest {
  readonly principal: string;
  readonly topics: readonly PartitionsToCreate[];
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/** CreatePartitions response: one outcome per topic name, in request order. */
export interface CreatePartitionsResponse {
  readonly topics: readonly { readonly name: string; readonly result: Result<null> }[];
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** The inputs of `createPartitions` other than the image and the request. */
export interface CreatePartitionsContext {
  readonly defaults: ControllerDefaults;
  /** Returns a uniformly random integer in [0, bound). */
  draw(bound: number): number;
}

/** Handles CreatePartitions (KIP-195). Topics fail independently; the valid ones are written in one batch. */
export function createPartitions(
  image: MetadataImage,
  request: CreatePartitionsRequest,
  context: CreatePartitionsContext,
): Decision<CreatePartitionsResponse> {
  const topicError = ({ id, name }: TopicImage): Failure | undefined =>
    isReadOnlyMirror(image.mirrorTopic(id))
      ? errorOf('POLICY_VIOLATION', `topic '${name}' is a read-only mirror; add the partitions in the source cluster`)
      : protectedTopicError(image, name, 'add partitions to');
  return addPartitions(image, request, context, topicError);
}

/** Adds partitions to the topics for which `topicError` returns no error. */
export function addPartitions(
  image: MetadataImage,
  { topics, validateOnly }: CreatePartitionsRequest,
  context: CreatePartitionsContext,
  topicError: (topic: TopicImage) => Failure | undefined,
): Decision<CreatePartitionsResponse> {
  const named = new Map(topics.map((topic) => [topic.name, topic]));
  const repeated = new Set(topics.filter((topic) => named.get(topic.name) !== topic).map(({ name }) => name));
  const records: MetadataRecord[] = [];
  let left = MAX_NEW_PARTITIONS;
  const outcomes = [...named.values()].map((wanted) => {
    const added = repeated.has(wanted.name)
      ? failure('INVALID_REQUEST', `duplicate topic '${wanted.name}' in the request`)
      : addedReplicas(image, wanted, left, context);
    if (!added.ok) return { name: wanted.name, result: added };
    const { topic, assignment } = added.value;
    const error = topicError(topic);
    if (error !== undefined) return { name: wanted.name, result: { ok: false, error } as const };
    left -= assignment.length;
    if (!validateOnly) records.push(...newPartitionRecords(image, topic.id, assignment, topic.partitionCount));
    return { name: wanted.name, result: success(null) };
  });
  return { records, respond: (appended) => ({ topics: outcomes, metadataOffset: appended?.lastOffset ?? NO_OFFSET }) };
}

interface AddedReplicas {
  readonly topic: TopicImage;
  readonly assignment: readonly (readonly number[])[];
}

function addedReplicas(
  image: MetadataImage,
  { name, count, assignments }: PartitionsToCreate,
  left: number,
  { defaults, draw }: CreatePartitionsContext,
): Result<AddedReplicas> {
  const topic = image.topicByName(name);
  if (topic === undefined) return unknownTopic(name);
  if (isInternalTopic(name)) {
    return failure('INVALID_TOPIC_EXCEPTION', `cannot add partitions to internal topic '${name}'`);
  }
  const current = topic.partitionCount;
  if (count === current) return failure('INVALID_PARTITIONS', `Topic already has ${current} partition(s).`);
  if (count < current) {
    return failure(
      'INVALID_PARTITIONS',
      `The topic ${name} currently has ${current} partition(s); ${count} would not be an increase.`,
    );
  }
  const added = count - current;
  if (added > left) {
    return failure('POLICY_VIOLATION', `more than ${MAX_NEW_PARTITIONS} new partitions in one request`);
  }
  const { replicationFactor } = topic;
  if (assignments !== undefined) {
    if (assignments.length !== added) {
      return invalid(
        `Attempted to add ${added} additional partition(s), but only ${assignments.length} assignment(s) were specified.`,
      );
    }
    const rejection = assignments
      .map((brokerIds, index) =>
        manualAssignmentError(image, { partition: current + index, brokerIds }, replicationFactor),
      )
      .find((each) => each !== undefined);
    return rejection === undefined ? success({ topic, assignment: assignments }) : { ok: false, error: rejection };
  }
  const brokers = placementBrokers(image, replicationFactor, defaults);
  if (!brokers.ok) return brokers;
  const placed = [...topic.partitions()].map(targetReplicas);
  const assignment = placeReplicas({ partitions: added, replicationFactor, brokers: brokers.value, draw, placed });
  return success({ topic, assignment });
}

function invalid(message: string) {
  return failure('INVALID_REPLICA_ASSIGNMENT', message);
}
