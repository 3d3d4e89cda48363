import type { MetadataImage, PartitionChangeRecord, PartitionState, TopicImage } from '@milena/metadata';
import { failure, NO_NODE, success, type Result, type TopicPartition } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { MAX_CHANGED_PARTITIONS } from './alter-partition-reassignments';
import {
  CHANGES_PER_PART,
  nextPart,
  type DecisionPart,
  type PartitionDecisions,
  type PartitionOutcome,
  type PartitionOutcomes,
} from './decision-part';
import type { ElectionKind } from './elect-leader';
import type { ReplicaLogEnd } from './most-complete-log';
import { partitionChange } from './partition-change';
import { partitionRules, type PartitionRules } from './partition-rules';
import { uncleanCandidate } from './recover-leader';

/** PREFERRED: the first replica, if it is in sync. UNCLEAN: the most complete active replica of an offline partition. */
export type ElectionType = Exclude<ElectionKind, 'ONLINE'>;

/** ElectLeaders (KIP-460). */
export interface ElectLeadersRequest {
  readonly principal: string;
  readonly electionType: ElectionType;
  /** The partitions to elect leaders for; undefined means all partitions that need an election of this type. */
  readonly topics: readonly { readonly name: string; readonly partitions: readonly number[] }[] | undefined;
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/** The inputs of `electLeaders` other than the image and the request. */
export interface ElectLeadersContext {
  readonly defaults: ControllerDefaults;
  /** The logs that the replicas of an offline partition reported. See `uncleanCandidate`. */
  readonly logsOf: (partition: TopicPartition) => readonly ReplicaLogEnd[];
}

/**
 * Handles ElectLeaders; partitions fail independently. As in Kafka, the response to a request for all partitions lists
 * only those that needed an election.
 */
export function electLeaders(
  image: MetadataImage,
  request: ElectLeadersRequest,
  context: ElectLeadersContext,
): DecisionPart<PartitionOutcomes> {
  return nextPart(elections(image, request, context), image);
}

function* elections(
  first: MetadataImage,
  { electionType, topics: requested, validateOnly }: ElectLeadersRequest,
  { defaults, logsOf }: ElectLeadersContext,
): PartitionDecisions {
  let image = first;
  let rulesOf = partitionRules(image, defaults);
  let records: PartitionChangeRecord[] = [];
  const seen = new Set<string>();
  let held = 0;
  const elect = (name: string, topic: TopicImage | undefined, partition: number): Result<null> => {
    const key = `${name}-${partition}`;
    const before = topic?.partition(partition);
    if (topic === undefined || before === undefined) {
      return failure('UNKNOWN_TOPIC_OR_PARTITION', `there is no partition ${key}`);
    }
    if (seen.has(key)) return failure('INVALID_REQUEST', `duplicate partition ${key} in the request`);
    if (!isNeeded(before, electionType))
      return failure('ELECTION_NOT_NEEDED', `leader election is not needed for partition ${key}`);
    if (held >= MAX_CHANGED_PARTITIONS) {
      return failure('POLICY_VIOLATION', `more than ${MAX_CHANGED_PARTITIONS} elections in one request`);
    }
    // A request for all partitions has no duplicates, and there may be millions, so do not track them.
    if (requested !== undefined) seen.add(key);
    const record = election({ topic, partition, before }, { electionType, rules: rulesOf(name), logsOf });
    if (record === undefined) return unavailable(electionType, before);
    // Only successful elections count towards the limit.
    held += 1;
    if (!validateOnly) records.push(record);
    return success(null);
  };
  const topics: PartitionOutcomes['topics'][number][] = [];
  for (const { name, partitions } of requested ?? allTopics(first)) {
    const outcomes: PartitionOutcome[] = [];
    let topic = image.topicByName(name);
    for (const partition of partitions) {
      if (records.length === CHANGES_PER_PART) {
        image = yield records;
        rulesOf = partitionRules(image, defaults);
        topic = image.topicByName(name);
        records = [];
      }
      const result = elect(name, topic, partition);
      if (requested !== undefined || result.ok || result.error.code !== 'ELECTION_NOT_NEEDED')
        outcomes.push({ partition, result });
    }
    if (requested !== undefined || outcomes.length > 0) topics.push({ name, partitions: outcomes });
  }
  return { records, topics };
}

interface ElectionOptions extends Pick<ElectLeadersContext, 'logsOf'> {
  readonly electionType: ElectionType;
  readonly rules: PartitionRules;
}

/** The record of an election; undefined if no replica can win it. */
function election(
  {
    topic,
    partition,
    before,
  }: { readonly topic: TopicImage; readonly partition: number; readonly before: PartitionState },
  { electionType, rules, logsOf }: ElectionOptions,
): PartitionChangeRecord | undefined {
  const logs = logsOf({ topic: topic.name, partition }).filter(({ brokerId }) => rules.isActive(brokerId));
  const record = partitionChange({
    topicId: topic.id,
    partitionId: partition,
    before,
    rules,
    election: electionType,
    uncleanLeader: uncleanCandidate(before, logs, rules),
  });
  // A partition that has a leader may change it only for its preferred replica.
  const isOther = before.leader !== NO_NODE && record?.leader !== before.replicas[0];
  return record?.leader === undefined || record.leader === NO_NODE || isOther ? undefined : record;
}

function isNeeded({ leader, replicas }: PartitionState, type: ElectionType): boolean {
  return type === 'PREFERRED' ? leader !== replicas[0] : leader === NO_NODE;
}

function unavailable(type: ElectionType, { replicas }: PartitionState): Result<never> {
  return type === 'PREFERRED'
    ? failure(
        'PREFERRED_LEADER_NOT_AVAILABLE',
        `broker ${replicas[0]} is not in sync, not active or in maintenance mode`,
      )
    : failure('ELIGIBLE_LEADERS_NOT_AVAILABLE', `none of brokers ${replicas.join()} is active`);
}

function* allTopics(image: MetadataImage): Iterable<{ readonly name: string; readonly partitions: Iterable<number> }> {
  for (const { name, partitionCount } of image.topics()) yield { name, partitions: Array(partitionCount).keys() };
}
