import type { ConfigRecord, MetadataRecord, PartitionChangeRecord } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { brokerOf } from './history-subject';

const UNCLEAN_ELECTION_KEY = 'unclean.leader.election.enable';
const MIN_ISR_KEY = 'min.insync.replicas';

/** The roles of a partition's replicas, by broker id. */
interface ReplicaRoles {
  readonly leader: number;
  readonly isr: readonly number[];
  /** The eligible leader replicas (KIP-966). */
  readonly elr: readonly number[];
  readonly lastKnownElr: readonly number[];
}

/** A record that changed a partition, with the roles before and after it. */
export interface PartitionStep {
  readonly record: MetadataRecord;
  readonly before: ReplicaRoles;
  readonly after: ReplicaRoles;
}

/** The roles of a partition that does not exist. */
export const NO_ROLES: ReplicaRoles = { leader: NO_NODE, isr: [], elr: [], lastKnownElr: [] };

/** Whether a ClearElrRecord changes a partition with these roles. */
export function isElrClearable({ isr, elr, lastKnownElr }: ReplicaRoles): boolean {
  return isr.length > 0 && elr.length + lastKnownElr.length > 0;
}

/** Applies a record that changes the partition. */
export function rolesAfter(before: ReplicaRoles, record: MetadataRecord): ReplicaRoles {
  if (record.type === 'RemoveTopicRecord') return NO_ROLES;
  if (record.type === 'ClearElrRecord') return { ...before, elr: [], lastKnownElr: [] };
  if (record.type !== 'PartitionRecord' && record.type !== 'PartitionChangeRecord') return before;
  const { leader = before.leader, isr = before.isr, elr = before.elr, lastKnownElr = before.lastKnownElr } = record;
  return { leader, isr, elr, lastKnownElr };
}

/** Whether a record is of a kind that can cause a change in a partition of `topic`. */
export function mayCause(record: MetadataRecord, topic: string): boolean {
  if (record.type !== 'ConfigRecord') return brokerOf(record) !== undefined;
  const { resourceType, resourceName } = record;
  return resourceType === 'TOPIC' ? resourceName === topic : resourceType === 'BROKER' && resourceName === '';
}

/**
 * Whether `cause`, which the controller wrote for the same request or event as `step`, accounts for that step. Being
 * written together proves nothing by itself: one request may create a topic with its configs, or change many configs.
 */
export function explains(cause: MetadataRecord, step: PartitionStep): boolean {
  if (cause.type === 'ConfigRecord') return configExplains(cause, step);
  const { record } = step;
  if (record.type !== 'PartitionChangeRecord') return false;
  return cause.type === 'BalanceMoveRecord' ? isReassignment(record) : brokerExplains(cause, step);
}

function isReassignment({ replicas, addingReplicas, removingReplicas }: PartitionChangeRecord): boolean {
  return (replicas ?? addingReplicas ?? removingReplicas) !== undefined;
}

function configExplains(
  { resourceType, name, value }: ConfigRecord,
  { record, before, after }: PartitionStep,
): boolean {
  if (record.type === 'ClearElrRecord')
    return name === MIN_ISR_KEY && (resourceType === 'TOPIC') === (record.topicName !== undefined);
  const isElection = record.type === 'PartitionChangeRecord' && before.leader === NO_NODE && after.leader !== NO_NODE;
  return isElection && name === UNCLEAN_ELECTION_KEY && value?.trim().toLowerCase() !== 'false';
}

function brokerExplains(cause: MetadataRecord, { before, after }: PartitionStep): boolean {
  const id = brokerOf(cause);
  if (id === undefined) return false;
  const isElected = before.leader !== id && after.leader === id;
  const isDeposed = before.leader === id && after.leader !== id;
  const hasLeft = (role: 'isr' | 'elr') => before[role].includes(id) && !after[role].includes(id);
  const isDemoted = !isElected && (isDeposed || hasLeft('isr') || hasLeft('elr'));
  switch (cause.type) {
    case 'RegisterBrokerRecord':
    case 'UnregisterBrokerRecord':
    case 'FenceBrokerRecord':
      return isDemoted;
    case 'UnfenceBrokerRecord':
      return isElected;
    case 'BrokerRegistrationChangeRecord': {
      const isLoss = cause.fenced === true || cause.inControlledShutdown === true || cause.logDirectories !== undefined;
      return (isLoss && isDemoted) || (cause.fenced === false && isElected);
    }
    case 'BrokerModeRecord':
      return cause.mode === 'MAINTENANCE' ? isDeposed : cause.mode === 'NORMAL' && isElected;
    default:
      return false;
  }
}
