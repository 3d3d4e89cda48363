import type { DescMethod } from '@bufbuild/protobuf';
import { MethodOptions_IdempotencyLevel as IdempotencyLevel } from '@bufbuild/protobuf/wkt';
import type { AdminCaller, UnaryMethod } from '@milena/admin-api';
import { emptyImage } from '@milena/metadata';
import { failure, invariant, success, type Result } from '@milena/model';
import { SchemaService } from '@milena/proto/admin/schema';
import {
  withoutSecrets,
  type Access,
  type AdmitChange,
  type Audit,
  type Authorizer,
  type Operation,
} from '@milena/security';
import type { AppliedMetadata } from '../applied-metadata';
import { denialOf, type Action } from './denial-of';

/**
 * The actions that a request needs, given the name of its resource. A malformed name needs no check here: the handler
 * rejects it.
 */
type Permission = (name: string, access: Access) => readonly Action[];

const topicOf = (name: string): string => name.split('/')[1] ?? '';
const cluster =
  (operation: Operation): Permission =>
  () => [[operation, 'CLUSTER']];
const topic =
  (operation: Operation): Permission =>
  (name) => [[operation, 'TOPIC', topicOf(name)]];
const group =
  (operation: Operation): Permission =>
  (name) => [[operation, 'GROUP', name.slice('groups/'.length)]];
const transactionalId: Permission = (name) => [['DESCRIBE', 'TRANSACTIONAL_ID', name.slice('transactions/'.length)]];
const both =
  (first: Permission, second: Permission): Permission =>
  (name, access) => [...first(name, access), ...second(name, access)];
/** Allows a caller who may perform `operation` on the cluster, and requires `permission` of every other caller. */
const clusterOr =
  (operation: Operation, permission: Permission): Permission =>
  (name, access) =>
    access.may(operation, 'CLUSTER') ? [] : permission(name, access);
/** The permission of Kafka's WriteTxnMarkers. A denial names ALTER, because CLUSTER_ACTION is meant for brokers. */
const writesMarkers = clusterOr('CLUSTER_ACTION', cluster('ALTER'));
/** A restore creates topics, configs, quotas, users and ACLs. Its dry run names all topics of another cluster. */
const restores = both(cluster('ALTER'), both(cluster('ALTER_CONFIGS'), cluster('CREATE')));
/** Allows every caller. For data that Kafka shows to all clients, and for lists that their handlers filter by ACL. */
const allowAll: Permission = () => [];

const all = (methods: string, permission: Permission) => methods.split(' ').map((name) => [name, permission] as const);

/** The permission that each method requires. It equals that of the corresponding Kafka request. */
const PERMISSIONS: ReadonlyMap<string, Permission> = new Map([
  ...all('ListFeatures GetFeature ListTopics', allowAll),
  ...all('GetCluster GetClusterHealth GetRestartCheck GetQuorum ListBrokers GetBroker', cluster('DESCRIBE')),
  ...all('WatchClusterHealth GetThroughput GetTieredStorage', cluster('DESCRIBE')),
  // A page token reveals the last name of its page, so a caller who may see only some groups cannot list groups.
  ...all('ListGroups ListReplicaLogs ListReassignments ListAcls', cluster('DESCRIBE')),
  ...all('UpdateFeature AddVoter RemoveVoter ReplaceVoter UnregisterBroker CreateAcl DeleteAcl', cluster('ALTER')),
  // The handlers also filter records by the ACLs of their resources, and znodes by their own ACLs.
  ...all('ListMetadataRecords WatchMetadataRecords GetExplanation ListMetadataState', cluster('DESCRIBE')),
  ...all('GetZnode ListZnodes ListSessions ListWatches', cluster('DESCRIBE')),
  ...all('ReassignPartitions CancelReassignments ElectLeaders', cluster('ALTER')),
  ...all('ListNodes GetNode ListLogDirectories', cluster('DESCRIBE')),
  ...all('ListStrayDirectories', cluster('DESCRIBE')),
  // The topic of a stray directory may no longer exist, so this takes the permission of AlterReplicaLogDirs.
  ...all('DeleteStrayDirectories', cluster('ALTER')),
  // The handler of SetLogLevel also requires CLUSTER_ACTION for a controller.
  ...all('SetLogLevel UpdateBrokerConfigs', cluster('ALTER_CONFIGS')),
  ...all('ListBrokerConfigs', cluster('DESCRIBE_CONFIGS')),
  ...all('ListGroupConfigs', group('DESCRIBE_CONFIGS')),
  ...all('UpdateGroupConfigs', group('ALTER_CONFIGS')),
  // Diagnostics name every topic, group and user. A caller with ALTER could grant itself the ACLs to see them anyway.
  ...all('GetNodeDiagnostics', both(cluster('ALTER'), cluster('DESCRIBE_CONFIGS'))),
  ...all('PlanBalance ListPlannedMoves GetBalance', cluster('DESCRIBE')),
  ...all('ExecuteBalance CancelBalance SetReplicationFactor', cluster('ALTER')),
  ...all('DecommissionBroker RecommissionBroker StartBrokerMaintenance EndBrokerMaintenance', cluster('ALTER')),
  // The handler lists only the topics that the caller may describe.
  ...all('GetBackup', cluster('DESCRIBE')),
  ...all('CreateBackup VerifyBackup TakeOverStore', cluster('ALTER')),
  // Resumed retention deletes records of any tiered topic, and the response names those topics.
  ...all('ResumeRetention', both(cluster('ALTER'), cluster('ALTER_CONFIGS'))),
  ...all('RebuildManifest', both(cluster('ALTER'), topic('DESCRIBE'))),
  ...all('RestoreCluster', restores),
  // A copy under another name is readable under the ACLs of that name.
  ...all('RestoreTopic', both(restores, topic('READ'))),
  ...all('PurgeDeletedTopic', both(restores, topic('DELETE'))),
  // The handlers list only the topics that the caller may describe. As in Kafka, cluster DESCRIBE reveals their names.
  ...all('GetMirrorLink ListMirrorLinks ListMirrorTopics ListMirrorPartitions', cluster('DESCRIBE')),
  // A link makes brokers connect to an address that the caller chooses.
  ...all('CreateMirrorLink UpdateMirrorLink DeleteMirrorLink', cluster('ALTER')),
  ...all('PauseMirror ResumeMirror PromoteMirror FailoverMirror VerifyMirror', cluster('ALTER')),
  ...all('GetMigration', cluster('DESCRIBE')),
  // A check changes nothing, but it makes the active controller read all znodes of the cluster.
  ...all('CheckMigration RollbackMigration FinalizeMigration', cluster('ALTER')),
  ...all('GetCaller ListTransactions', allowAll),
  ...all('ListUsers GetUser', cluster('DESCRIBE')),
  ...all('SetUserPassword DeleteUser', cluster('ALTER')),
  // An explanation reveals ACLs and the broker config `super.users`.
  ...all('ExplainAccess', both(cluster('DESCRIBE'), cluster('DESCRIBE_CONFIGS'))),
  ...all('ListQuotas', cluster('DESCRIBE_CONFIGS')),
  ...all('SetQuota DeleteQuota', cluster('ALTER_CONFIGS')),
  ...all('GetTransaction', transactionalId),
  ...all('ListProducers', topic('READ')),
  ...all('FindHangingTransactions', (name, access) =>
    name === '' || name === 'topics/-' ? cluster('DESCRIBE')(name, access) : topic('READ')(name, access),
  ),
  ...all('AbortHangingTransaction', both(writesMarkers, topic('READ'))),
  ...all('CreateTopic', clusterOr('CREATE', topic('CREATE'))),
  ...all('DeleteTopic', clusterOr('DELETE', topic('DELETE'))),
  ...all('GetTopic ListPartitions', topic('DESCRIBE')),
  // A verification reads every replica from disk, and may start repairs.
  ...all('VerifyTopic', both(cluster('ALTER'), topic('DESCRIBE'))),
  ...all('DiscardCorruptRecords', both(cluster('ALTER'), topic('DELETE'))),
  ...all('ListRecords SearchRecords TailRecords', topic('READ')),
  ...all('ProduceRecords', topic('WRITE')),
  ...all('DeleteRecords', topic('DELETE')),
  ...all('AddPartitions', topic('ALTER')),
  ...all('GetTopicConfig ListTopicConfigs', topic('DESCRIBE_CONFIGS')),
  ...all('UpdateTopicConfigs', topic('ALTER_CONFIGS')),
  ...all('GetGroup ListGroupOffsets', group('DESCRIBE')),
  // The offset handlers also require READ on the topic.
  ...all('DeleteGroup DeleteGroupOffsets', group('DELETE')),
  ...all('ResetGroupOffsets', group('READ')),
  // The schema registry checks the caller's ACLs, in the same place as for its REST API.
  ...SchemaService.methods.map(({ name }) => [name, allowAll] as const),
]);

interface Named {
  readonly name?: string;
  readonly parent?: string;
  readonly topic?: Named;
}

export interface GuardOptions {
  readonly authorizer: Authorizer;
  readonly audit: Audit;
  readonly admitChange: AdmitChange;
  /** The value of `admin.read.only`. */
  readonly isReadOnly: boolean;
  readonly metadata: () => Result<AppliedMetadata>;
}

function permissionOf({ name }: DescMethod): Permission {
  const permission = PERMISSIONS.get(name);
  invariant(permission !== undefined, 'every admin method has a permission', { method: name });
  return permission;
}

/** Authorizes a request with the current ACLs. A denial is audited. */
export function authorize(
  method: DescMethod,
  request: object,
  caller: AdminCaller,
  { authorizer, metadata }: GuardOptions,
): Result<Access> {
  const applied = metadata();
  const access = authorizer.access(applied.ok ? applied.value.image : emptyImage, caller, method.name);
  // Do not authorize before the gateway has caught up: a DENY ACL might still be missing.
  if (access.isChecked && !applied.ok) return applied;
  const { name, parent, topic: made } = request as Named;
  for (const action of permissionOf(method)(name ?? parent ?? made?.name ?? '', access)) {
    const denial = denialOf({ principal: caller.principal, access }, `call ${method.name}`, action);
    if (denial !== undefined) return denial;
  }
  return success(access);
}

/** A call that may be handled. */
interface AdmittedCall {
  readonly access: Access;
  /** Writes the outcome to the audit log, if the method has side effects. */
  audit(outcome: Result<unknown>): void;
}

/**
 * Creates the check at the start of each call of a method: authorization and, for a write, read-only mode and the
 * audit budget. The gateway fails to start if the method is not in `PERMISSIONS`.
 */
export function admitCall(method: DescMethod, options: GuardOptions) {
  permissionOf(method);
  const isRead = method.idempotency === IdempotencyLevel.NO_SIDE_EFFECTS;
  return (request: object, caller: AdminCaller): Result<AdmittedCall> => {
    const access = authorize(method, request, caller, options);
    if (!access.ok) return access;
    if (isRead) return success({ access: access.value, audit: () => undefined });
    // Also with `validate_only`, so that read-only mode does not depend on every handler honouring that field.
    if (options.isReadOnly)
      return failure(
        'POLICY_VIOLATION',
        `cannot call ${method.name}: this gateway is read-only (admin.read.only=true)`,
      );
    const { principal, remoteAddress } = caller;
    const facts = { principal, remoteAddress, api: method.name, request: withoutSecrets(request) };
    const change = { event: 'change', ...facts } as const;
    if (!options.admitChange(change))
      return failure(
        'THROTTLING_QUOTA_EXCEEDED',
        `${principal} exceeded audit.log.principal.bytes.per.hour; retry later`,
      );
    return success({
      access: access.value,
      audit: (outcome) => options.audit({ ...change, errors: outcome.ok ? [] : [outcome.error.code] }),
    });
  };
}

/** Wraps a unary method so that it is authorized and, if it is a write, audited. */
export function guarded({ method, handle: response }: UnaryMethod, options: GuardOptions): UnaryMethod<AdminCaller> {
  const admit = admitCall(method, options);
  return {
    method,
    async handle(request, caller) {
      const admitted = admit(request, caller);
      if (!admitted.ok) return admitted;
      const { access } = admitted.value;
      const outcome = await response(request, { ...caller, access });
      admitted.value.audit(outcome);
      return outcome;
    },
  };
}
