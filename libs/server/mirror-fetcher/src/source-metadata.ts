import { responseResult } from '@milena/kafka-client';
import type { metadata, RequestInputOf, ResponseOf } from '@milena/kafka-protocol';
import { failure, success, type Endpoint, type Result } from '@milena/model';
import type { MirroredPartition, SourceLeader } from './mirrored-partition';

type Response = ResponseOf<typeof metadata>;
type Topic = Response['topics'][number];

/** The Metadata request for the source topics of some partitions. */
export function metadataRequest(partitions: Iterable<MirroredPartition>): RequestInputOf<typeof metadata> {
  const names = new Set(Array.from(partitions, ({ topic }) => topic));
  return { topics: Array.from(names, (name) => ({ name })), allowAutoTopicCreation: false };
}

/** A Metadata response of a source cluster. */
export class SourceMetadata {
  readonly brokers: ReadonlyMap<number, Endpoint>;
  readonly #topics: ReadonlyMap<string | null, Topic>;
  readonly #partitions = new Map<Topic, ReadonlyMap<number, Topic['partitions'][number]>>();

  constructor({ brokers, topics }: Response) {
    this.brokers = new Map(brokers.map(({ nodeId, host, port }) => [nodeId, { host, port }]));
    this.#topics = new Map(topics.map((topic) => [topic.name, topic]));
  }

  /** Succeeds if the source's topic with the partition's name is still the one that is mirrored. */
  topicOf({ topic: name, sourceTopicId }: MirroredPartition): Result<Topic> {
    const topic = this.#topics.get(name);
    if (topic === undefined) return failure('UNKNOWN_TOPIC_OR_PARTITION', `the source's metadata lacks topic ${name}`);
    if (topic.errorCode !== 0) return responseResult(topic);
    if (topic.topicId === sourceTopicId) return success(topic);
    return failure('INCONSISTENT_TOPIC_ID', `the source's topic ${name} has id ${topic.topicId}, not ${sourceTopicId}`);
  }

  leaderOf(mirrored: MirroredPartition): Result<SourceLeader> {
    const topic = this.topicOf(mirrored);
    if (!topic.ok) return topic;
    const byIndex =
      this.#partitions.get(topic.value) ?? new Map(topic.value.partitions.map((each) => [each.partitionIndex, each]));
    this.#partitions.set(topic.value, byIndex);
    const state = byIndex.get(mirrored.partition);
    if (state === undefined)
      return failure('UNKNOWN_TOPIC_OR_PARTITION', `the source has no partition ${mirrored.name}`);
    const endpoint = this.brokers.get(state.leaderId);
    if (endpoint === undefined) return failure('LEADER_NOT_AVAILABLE', `${mirrored.name} has no leader at the source`);
    const { lastEpoch } = mirrored.leader;
    // A deposed leader lacks the newest records, which must not be mistaken for a truncation.
    if (state.leaderEpoch >= Math.max(0, lastEpoch)) return success({ endpoint, epoch: state.leaderEpoch });
    const message = `the source's leader of ${mirrored.name} has epoch ${state.leaderEpoch}, but the mirror has records of epoch ${lastEpoch}`;
    return failure('FENCED_LEADER_EPOCH', message);
  }
}
