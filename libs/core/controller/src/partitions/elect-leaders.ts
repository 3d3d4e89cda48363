import type { MetadataImage, MetadataRecord, PartitionState, TopicImage } from '@milena/metadata';
import { failure, NO_NODE, NO_OFFSET, success, type Result, type TopicPartition } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import type { Decision } from '../decision';
import { MAX_CHANGED_PARTITIONS, type PartitionOutcome, type PartitionOutcomes } from './alter-partition-reassignments';
import type { ElectionKind } from './elect-leader';
import type { ReplicaLogEnd } from './most-complete-log';
import { partitionChange } from './partition-change';
import { partitionRules } from './partition-rules';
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
  { electionType, topics: requested, validateOnly }: ElectLeadersRequest,
  { defaults, logsOf }: ElectLeadersContext,
): Decision<PartitionOutcomes> {
  const rulesOf = partitionRules(image, defaults);
  const records: MetadataRecord[] = [];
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
    const rules = rulesOf(name);
    const logs = logsOf({ topic: name, partition }).filter(({ brokerId }) => rules.isActive(brokerId));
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
    if (record?.leader === undefined || record.leader === NO_NODE || isOther) return unavailable(electionType, before);
    // Only successful elections count towards the limit.
    held += 1;
    if (!validateOnly) records.push(record);
    return success(null);
  };
  const topics =
    requested === undefined
      ? electAll(image, elect)
      : requested.map(({ name, partitions }) => {
          const topic = image.topicByName(name);
          return {
            name,
            partitions: partitions.map((index) => ({ partition: index, result: elect(name, topic, index) })),
          };
        });
  return { records, respond: (appended) => ({ topics, metadataOffset: appended?.lastOffset ?? NO_OFFSET }) };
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

function electAll(
  image: MetadataImage,
  elect: (name: string, topic: TopicImage, partition: number) => Result<null>,
): PartitionOutcomes['topics'] {
  return [...image.topics()].flatMap((topic) => {
    const partitions: PartitionOutcome[] = [];
    for (let partition = 0; partition < topic.partitionCount; partition++) {
      const result = elect(topic.name, topic, partition);
      if (result.ok || result.error.code !== 'ELECTION_NOT_NEEDED') partitions.push({ partition, result });
    }
    return partitions.length === 0 ? [] : [{ name: topic.name, partitions }];
  });
}
