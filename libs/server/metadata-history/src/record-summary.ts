import {
  aclText,
  quotaEntityText,
  type ConfigRecord,
  type MetadataRecord,
  type MetadataRecordType,
  type MirrorPartition,
  type PartitionChangeRecord,
  type ZnodeChange,
} from '@milena/metadata';
import { NO_NODE, type Uuid } from '@milena/model';
import { clientSessionId, sessionIdText } from '@milena/zookeeper';
import type { HistoryRecord } from './history-record';
import type { TopicNameOf } from './history-subject';
import { isSecret } from './shown-fields';

const CHARACTERS_MAX = 500;
const ZNODE_VERBS = {
  create: 'was created',
  delete: 'was deleted',
  data: 'got new data',
  acl: 'got a new ACL',
  sequence: 'got a higher sequence counter',
} as const;
const MOVE_VERBS = { PENDING: 'was planned', STARTED: 'started', ENDED: 'ended' } as const;

interface Names {
  readonly topic: (topicId: Uuid) => string;
  /** A session without an id in its record is the one that the record creates. */
  readonly session: (sessionId: number | undefined) => string;
}

type Sentences = {
  readonly [Type in MetadataRecordType]: (record: MetadataRecord & { type: Type }, names: Names) => string;
};

const SENTENCES: Sentences = {
  RegisterBrokerRecord: ({ brokerId, machineId, fenced, isMigratingZkBroker }) =>
    `Broker ${brokerId} registered${machineId === undefined ? '' : ` on machine ${machineId}`}${isMigratingZkBroker === true ? ' in ZooKeeper mode' : ''}${fenced ? ' and is fenced' : ''}`,
  UnregisterBrokerRecord: ({ brokerId }) => `Broker ${brokerId} was unregistered`,
  FenceBrokerRecord: ({ brokerId }) => `Broker ${brokerId} was fenced`,
  UnfenceBrokerRecord: ({ brokerId }) => `Broker ${brokerId} was unfenced`,
  BrokerRegistrationChangeRecord: ({ brokerId, fenced, inControlledShutdown, logDirectories }) =>
    `Broker ${brokerId} ${joined('changed its registration', [
      fenced !== undefined && (fenced ? 'was fenced' : 'was unfenced'),
      inControlledShutdown === true && 'began a controlled shutdown',
      logDirectories !== undefined && `has ${logDirectories.length} online log directories`,
    ])}`,
  RegisterControllerRecord: ({ controllerId }) => `Controller ${controllerId} registered`,
  UnregisterControllerRecord: ({ controllerId }) => `Controller ${controllerId} was unregistered`,
  TopicRecord: ({ name }) => `Topic ${name} was created`,
  RemoveTopicRecord: ({ topicId }, { topic }) => `Topic ${topic(topicId)} was deleted`,
  PartitionRecord: (record, { topic }) =>
    `Partition ${topic(record.topicId)}-${record.partitionId} has ${partitionFacts(record)}`,
  PartitionChangeRecord: (record, { topic }) =>
    `Partition ${topic(record.topicId)}-${record.partitionId} now has ${partitionFacts(record)}`,
  ClearElrRecord: ({ topicName }) =>
    `The eligible leader replicas of ${topicName === undefined ? 'all topics' : `topic ${topicName}`} were cleared`,
  ConfigRecord: configSentence,
  FeatureLevelRecord: ({ name, featureLevel }) => `Feature ${name} was set to level ${featureLevel}`,
  ProducerIdsRecord: ({ nextProducerId }) => `The producer ids below ${nextProducerId} were allocated`,
  ClientQuotaRecord: ({ entity, key, value }) =>
    `Quota ${key} of ${quotaEntityText(entity)} was ${value === undefined ? 'removed' : `set to ${value}`}`,
  UserScramCredentialRecord: ({ user, mechanism }) =>
    user === '' ? "The cluster's SCRAM secret was set" : `The ${mechanism} credential of user ${user} was set`,
  RemoveUserScramCredentialRecord: ({ user, mechanism }) => `The ${mechanism} credential of user ${user} was removed`,
  AccessControlEntryRecord: (acl) => `ACL ${aclText(acl)} was created`,
  RemoveAccessControlEntryRecord: (acl) => `ACL ${aclText(acl)} was deleted`,
  BrokerModeRecord: ({ brokerId, mode }) => `Broker ${brokerId} is in mode ${mode}`,
  BalanceRecord: ({ id, state, completedMoves, totalMoves }) =>
    `Balance ${id} is ${state.toLowerCase()}, with ${completedMoves} of ${totalMoves} moves completed`,
  BalanceMoveRecord: ({ move: { topicId, partition, from, to }, state }, { topic }) =>
    `The move of partition ${topic(topicId)}-${partition} from [${from.join()}] to [${to.join()}] ${MOVE_VERBS[state]}`,
  RemoteLogRecord: ({ topicId, partitionId, startOffset, endOffset }, { topic }) =>
    `The remote log of partition ${topic(topicId)}-${partitionId} ${startOffset === endOffset ? `is empty at offset ${endOffset}` : `has the offsets ${startOffset} to ${endOffset - 1}`}`,
  RemoteStorageRecord: ({ storageId, heartbeat, isRetentionPaused }) =>
    `The cluster claimed its object store with the id ${storageId}${heartbeat === '' ? '' : ` and the heartbeat ${heartbeat}`}${isRetentionPaused ? '; retention is paused' : ''}`,
  RemoteTombstoneRecord: ({ name }) => `The deleted topic ${name} may still have objects in the object store`,
  RemoveRemoteTombstoneRecord: ({ topicId }) => `The objects of the deleted topic with id ${topicId} were deleted`,
  RestoreRecord: ({ sourceUrl, isComplete }) => `The restore from ${sourceUrl} ${isComplete ? 'completed' : 'began'}`,
  MirrorLinkRecord: ({ name, sourceClusterId, state, version }) =>
    `Mirror link ${name} to cluster ${sourceClusterId} is in state ${state}, with version ${version}`,
  RemoveMirrorLinkRecord: ({ linkId }) => `The mirror link with id ${linkId} was deleted`,
  MirrorTopicRecord: ({ topicId, state, failure }, { topic }) =>
    `Mirror topic ${topic(topicId)} is in state ${state}${failure === '' ? '' : `: ${failure}`}`,
  MirrorPartitionRecord: (record, { topic }) =>
    `Mirror partition ${topic(record.topicId)}-${record.partitionId} ${mirrorFacts(record)}`,
  MirroredAclRecord: ({ acl, linkId }) => `ACL ${aclText(acl)} comes from the mirror link with id ${linkId}`,
  MirroredQuotaRecord: ({ entity, key, linkId }) =>
    `Quota ${key} of ${quotaEntityText(entity)} comes from the mirror link with id ${linkId}`,
  ZkMigrationStateRecord: ({ state, migrationId }) => `Migration ${migrationId} from ZooKeeper is in state ${state}`,
  NoOpRecord: () => 'Nothing changed',
  BeginTransactionRecord: () => 'A metadata transaction began',
  EndTransactionRecord: () => 'The metadata transaction was committed',
  AbortTransactionRecord: () => 'The metadata transaction was aborted, so its records have no effect',
  ZookeeperSessionRecord: ({ sessionId, timeoutMs }, { session }) =>
    `${session(sessionId)} ${sessionId === undefined ? 'was created' : 'connected'} with a timeout of ${timeoutMs} ms`,
  EndZookeeperSessionRecord: ({ sessionId }, { session }) => `${session(sessionId)} ended`,
  ZnodeTransactionRecord: ({ changes }) => znodeSentence(changes),
  ZnodeRecord: ({ path, version }) => `Znode ${path} has version ${version}`,
};

/**
 * Where Kafka shows the content of each record type, from which the gateway derives the ACL that a reader needs: in the
 * description of the `cluster`, of a `topic` or of a `config`, or nowhere (`internal`).
 */
export const RECORD_SCOPES: Readonly<Record<MetadataRecordType, 'cluster' | 'topic' | 'config' | 'internal'>> = {
  RegisterBrokerRecord: 'cluster',
  UnregisterBrokerRecord: 'cluster',
  FenceBrokerRecord: 'cluster',
  UnfenceBrokerRecord: 'cluster',
  BrokerRegistrationChangeRecord: 'cluster',
  RegisterControllerRecord: 'cluster',
  UnregisterControllerRecord: 'cluster',
  ClearElrRecord: 'cluster',
  FeatureLevelRecord: 'cluster',
  NoOpRecord: 'cluster',
  BrokerModeRecord: 'cluster',
  BalanceRecord: 'cluster',
  RemoteStorageRecord: 'cluster',
  RestoreRecord: 'cluster',
  RemoveRemoteTombstoneRecord: 'cluster',
  RemoveMirrorLinkRecord: 'cluster',
  MirroredAclRecord: 'cluster',
  ZkMigrationStateRecord: 'cluster',
  UserScramCredentialRecord: 'cluster',
  RemoveUserScramCredentialRecord: 'cluster',
  AccessControlEntryRecord: 'cluster',
  RemoveAccessControlEntryRecord: 'cluster',
  ZookeeperSessionRecord: 'cluster',
  EndZookeeperSessionRecord: 'cluster',
  TopicRecord: 'topic',
  PartitionRecord: 'topic',
  PartitionChangeRecord: 'topic',
  RemoveTopicRecord: 'topic',
  BalanceMoveRecord: 'topic',
  RemoteLogRecord: 'topic',
  MirrorTopicRecord: 'topic',
  MirrorPartitionRecord: 'topic',
  ConfigRecord: 'config',
  ClientQuotaRecord: 'config',
  MirroredQuotaRecord: 'config',
  RemoteTombstoneRecord: 'internal',
  MirrorLinkRecord: 'internal',
  ProducerIdsRecord: 'internal',
  BeginTransactionRecord: 'internal',
  EndTransactionRecord: 'internal',
  AbortTransactionRecord: 'internal',
  ZnodeTransactionRecord: 'internal',
  ZnodeRecord: 'internal',
};

/** Describes a record in one sentence of at most 500 characters, without secrets and znode data. */
export function recordSummary(
  { record, type, fields, offset }: Pick<HistoryRecord, 'record' | 'type' | 'fields' | 'offset'>,
  nameOf: TopicNameOf,
): string {
  if (type === 'leader-change') return `Controller ${String(fields['leaderId'])} became the active controller.`;
  if (type === 'voters') return 'The voters of the controller quorum were set.';
  if (type === 'quorum-recovery') return `The quorum was recovered in epoch ${String(fields['epoch'])}.`;
  if (type === 'kraft-version') return `Feature kraft.version was set to level ${String(fields['kraftVersion'])}.`;
  if (record === undefined) return `A record of type ${type} was written.`;
  // The table's types pair each function with its record type, but the compiler cannot prove that for a lookup.
  const describe = SENTENCES[record.type] as (each: MetadataRecord, names: Names) => string;
  const text = describe(record, {
    topic: (topicId) => nameOf(topicId) ?? topicId,
    session: (sessionId) => `ZooKeeper session ${sessionIdText(clientSessionId(sessionId ?? offset))}`,
  });
  return text.length < CHARACTERS_MAX ? `${text}.` : `${text.slice(0, CHARACTERS_MAX - 3).replace(/\p{Cs}$/u, '')}...`;
}

function joined(otherwise: string, facts: readonly (string | false)[]): string {
  return facts.filter((fact) => fact !== false).join(', ') || otherwise;
}

function partitionFacts(record: Omit<PartitionChangeRecord, 'type'>): string {
  const { leader, isr, replicas, addingReplicas = [], removingReplicas = [], elr, leaderRecoveryState } = record;
  return joined(record.directories === undefined ? 'a new partition epoch' : 'new log directories', [
    leader !== undefined && (leader === NO_NODE ? 'no leader' : `leader ${leader}`),
    record.leaderEpoch !== undefined && leader === undefined && `leader epoch ${record.leaderEpoch}`,
    leaderRecoveryState === 'RECOVERING' && 'an unclean election',
    isr !== undefined && `ISR [${isr.join()}]`,
    replicas !== undefined && `replicas [${replicas.join()}]`,
    addingReplicas.length > 0 && `adding replicas [${addingReplicas.join()}]`,
    removingReplicas.length > 0 && `removing replicas [${removingReplicas.join()}]`,
    elr !== undefined && elr.length > 0 && `eligible leader replicas [${elr.join()}]`,
  ]);
}

function mirrorFacts(partition: MirrorPartition): string {
  const { stop, cutover, checkpoint, missedOffsetCount, truncatedOffsetCount } = partition;
  return joined('is not stopped', [
    stop !== undefined && `is stopped at offset ${stop.offset} (${stop.reason})`,
    cutover !== undefined && 'is writable',
    checkpoint?.isAccepted === true && 'may lack tombstones',
    checkpoint?.isAccepted === false && `was complete at offset ${checkpoint.offset}`,
    missedOffsetCount > 0 && `has missed ${missedOffsetCount} offsets`,
    truncatedOffsetCount > 0 && `was truncated by ${truncatedOffsetCount} offsets`,
  ]);
}

function configSentence(record: ConfigRecord): string {
  const { resourceType, resourceName, name, value } = record;
  const owner = resourceName === '' ? 'all brokers' : `${resourceType.toLowerCase().replace('_', ' ')} ${resourceName}`;
  if (value === undefined) return `Config ${name} of ${owner} was removed`;
  return `Config ${name} of ${owner} was set${isSecret('value', record) ? '' : ` to ${value}`}`;
}

function znodeSentence([first, ...others]: readonly ZnodeChange[]): string {
  if (first === undefined) return 'The time of the last znode change was recorded';
  const rest = others.length === 0 ? '' : `, in a transaction of ${others.length + 1} changes`;
  return `Znode ${first.path} ${ZNODE_VERBS[first.kind]}${rest}`;
}
