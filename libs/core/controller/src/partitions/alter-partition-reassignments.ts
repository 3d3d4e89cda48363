import type { MetadataImage, PartitionChangeRecord, PartitionState } from '@milena/metadata';
import { failure, success, type Failure, type Result, type Uuid } from '@milena/model';
import type { ControllerDefaults } from '../controller-defaults';
import { replicaListError } from '../topics/manual-assignment';
import {
  CHANGES_PER_PART,
  nextPart,
  type DecisionPart,
  type PartitionDecisions,
  type PartitionOutcome,
  type PartitionOutcomes,
} from './decision-part';
import { endedThrottleRecords } from './ended-throttle-records';
import { neededReplicas } from './needed-replicas';
import { partitionChange } from './partition-change';
import { partitionRules, type PartitionRules } from './partition-rules';
import {
  cancelledReassignment,
  isReassigning,
  reassignmentTo,
  targetReplicas,
  type PartitionAssignment,
} from './reassignment';
import { resumedThrottleRecords } from './resumed-throttle-records';

/** Maximum number of partitions changed per request. */
export const MAX_CHANGED_PARTITIONS = 10_000;

/** The requested reassignment of one partition. */
export interface PartitionReassignment {
  readonly partition: number;
  /** The target replicas, preferred leader first; undefined cancels the reassignment in progress. */
  readonly target: readonly number[] | undefined;
}

/** AlterPartitionReassignments (KIP-455). */
export interface AlterPartitionReassignmentsRequest {
  readonly principal: string;
  readonly topics: readonly { readonly name: string; readonly partitions: readonly PartitionReassignment[] }[];
  /** Whether a reassignment may change the replication factor (KIP-860). */
  readonly allowReplicationFactorChange: boolean;
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/**
 * Starts, replaces and cancels reassignments; partitions fail independently. A reassignment completes immediately if
 * its `awaitedReplicas` are in sync, otherwise with the partition change that adds the last of them to the ISR. Adding
 * replicas may be on fenced brokers: the reassignment waits for them.
 */
export function alterPartitionReassignments(
  image: MetadataImage,
  request: AlterPartitionReassignmentsRequest,
  { defaults }: { readonly defaults: ControllerDefaults },
): DecisionPart<PartitionOutcomes> {
  return nextPart(reassignments(image, request, defaults), image);
}

function* reassignments(
  first: MetadataImage,
  request: AlterPartitionReassignmentsRequest,
  defaults: ControllerDefaults,
): PartitionDecisions {
  const { allowReplicationFactorChange, validateOnly } = request;
  let image = first;
  let rulesOf = partitionRules(image, defaults);
  let changes: PartitionChangeRecord[] = [];
  const withThrottles = (names: readonly string[]) => [
    ...resumedThrottleRecords({ first, image }, changes),
    ...changes,
    ...endedThrottleRecords(
      image,
      names.map((name) => image.topicByName(name)),
      changes,
    ),
  ];
  const decided = new Set<string>();
  const topics: PartitionOutcomes['topics'][number][] = [];
  for (const [index, { name, partitions }] of request.topics.entries()) {
    const outcomes: PartitionOutcome[] = [];
    topics.push({ name, partitions: outcomes });
    for (const wanted of partitions) {
      if (changes.length === CHANGES_PER_PART) {
        // The remaining partitions need their throttles, also if the request is sent again after a controller failover.
        const unfinished = new Set(request.topics.slice(index).map((topic) => topic.name));
        image = yield withThrottles(topics.flatMap((topic) => (unfinished.has(topic.name) ? [] : topic.name)));
        rulesOf = partitionRules(image, defaults);
        changes = [];
      }
      const key = `${name}-${wanted.partition}`;
      const change = decided.has(key)
        ? failure('INVALID_REQUEST', `duplicate partition ${key} in the request`)
        : decided.size >= MAX_CHANGED_PARTITIONS
          ? failure('POLICY_VIOLATION', `more than ${MAX_CHANGED_PARTITIONS} partitions in one request`)
          : changeOf(image, name, wanted, { allowReplicationFactorChange, rules: rulesOf(name) });
      decided.add(key);
      if (change.ok && change.value !== undefined && !validateOnly) changes.push(change.value);
      outcomes.push({ partition: wanted.partition, result: change.ok ? success(null) : change });
    }
  }
  return { records: validateOnly ? [] : withThrottles(topics.map(({ name }) => name)), topics };
}

interface ReassignmentOptions {
  readonly allowReplicationFactorChange: boolean;
  readonly rules: PartitionRules;
}

function changeOf(
  image: MetadataImage,
  name: string,
  { partition, target }: PartitionReassignment,
  { allowReplicationFactorChange, rules }: ReassignmentOptions,
): Result<PartitionChangeRecord | undefined> {
  const topic = image.topicByName(name);
  const before = topic?.partition(partition);
  if (topic === undefined || before === undefined) {
    return failure('UNKNOWN_TOPIC_OR_PARTITION', `there is no partition ${name}-${partition}`);
  }
  const change = { topicId: topic.id, partition, before, rules };
  if (target === undefined) return cancellation(change);
  const rejection =
    replicaListError(image, { partition, brokerIds: target }, before.replicas) ??
    (allowReplicationFactorChange ? undefined : replicationFactorError(before, target));
  if (rejection !== undefined) return { ok: false, error: rejection };
  return changed(change, reassignmentTo(before, target));
}

function replicationFactorError(before: PartitionState, target: readonly number[]): Failure | undefined {
  const { length } = targetReplicas(before);
  if (target.length === length) return undefined;
  const reason = `the reassignment would change the replication factor from ${length} to ${target.length}`;
  return failure('INVALID_REPLICATION_FACTOR', reason).error;
}

interface Change {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly before: PartitionState;
  readonly rules: PartitionRules;
}

function cancellation(change: Change): Result<PartitionChangeRecord | undefined> {
  const { before } = change;
  if (!isReassigning(before))
    return failure('NO_REASSIGNMENT_IN_PROGRESS', 'no reassignment is in progress for the partition');
  return changed(change, cancelledReassignment(before));
}

/** The partition change record. Fails if it would drop one of the `neededReplicas`. */
function changed(
  { topicId, partition, before, rules }: Change,
  assignment: PartitionAssignment,
): Result<PartitionChangeRecord | undefined> {
  const needed = neededReplicas(before, assignment, rules).join();
  if (needed !== '') {
    return failure(
      'INVALID_REPLICA_ASSIGNMENT',
      `without broker(s) ${needed}, too few in-sync replicas would remain; retry when more replicas are in sync, or keep those brokers in the target`,
    );
  }
  const target = { ...assignment, isr: before.isr.filter((id) => assignment.replicas.includes(id)) };
  return success(partitionChange({ topicId, partitionId: partition, before, target, rules }));
}
