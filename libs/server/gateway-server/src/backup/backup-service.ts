import type { MessageInitShape } from '@bufbuild/protobuf';
import { durationFromMs } from '@bufbuild/protobuf/wkt';
import {
  adminMethods,
  resourceId,
  type AdminCall,
  type AdminMethod,
  type AdminRequest,
  type AdminResponse,
} from '@milena/admin-api';
import { brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC, type MetadataImage } from '@milena/metadata';
import { failure, idsText, success, type Result } from '@milena/model';
import { BackupService, type BackupSchema } from '@milena/proto/admin/backup';
import { ReadConsistency } from '@milena/proto/admin/consistency';
import type { BackupStatus } from '@milena/proto/broker/broker_backup';
import type { GatewayContext } from '../gateway-context';
import { timestampMessage } from '../timestamp';
import { brokerStatuses, type BrokerStatus } from './broker-statuses';
import { describeLoss } from './describe-loss';
import { isOverdue, recoveryPointMs } from './recovery-point-age';
import { restoreCluster, restoreTopic, verifyBackup } from './restore-runs';
import { rebuildManifest, resumeRetention, takeOverStore } from './store-repairs';
import { coordinatorId } from './tiered-broker-ids';
import { topicBackups } from './topic-backups';

/** How long the gateway waits for uploads, and for the deletions of a purge. */
const STORE_TIMEOUT_MS = 300_000;
/** Added to a broker's own timeout, whose error names what the recovery point waits for. */
const RESPONSE_MARGIN_MS = 5_000;

type BackupResponse = Promise<Result<{ readonly backup: MessageInitShape<typeof BackupSchema> }>>;

/** The handlers of BackupService. The brokers do the work, because only they have access to the object store. */
export function backupService(context: GatewayContext): readonly AdminMethod[] {
  return adminMethods(BackupService, {
    getBackup: (request, call) => getBackup(context, request, call),
    createBackup: ({ wait }, call) => (wait ? completePoint(context, call) : beginPoint(context, call)),
    restoreCluster: (request, call) => restoreCluster(context, request, call),
    restoreTopic: (request, call) => restoreTopic(context, request, call),
    verifyBackup: (request, call) => verifyBackup(context, request, call),
    purgeDeletedTopic: (request, call) => purgeDeletedTopic(context, request, call),
    takeOverStore: (request, call) => takeOverStore(context, request, call),
    resumeRetention: (request, call) => resumeRetention(context, request, call),
    rebuildManifest: (request, call) => rebuildManifest(context, request, call),
  });
}

/** Uses the gateway's own metadata, so that it needs no quorum. */
async function getBackup(
  context: GatewayContext,
  { includeTopics }: Pick<AdminRequest<typeof BackupService, 'getBackup'>, 'includeTopics'>,
  call: AdminCall,
): BackupResponse {
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const [brokers, topics] = await Promise.all([
    brokerStatuses(context, brokerBackupRpcs.getBackupStatus, call),
    includeTopics ? topicBackups(context, image, call) : success({}),
  ]);
  if (!brokers.ok) return brokers;
  const backup = backupMessage(context, image, brokers.value);
  const problems = [
    ...backup.problems,
    ...statusesOf(brokers.value).flatMap(({ recoveryPointProblem }) =>
      recoveryPointProblem === '' ? [] : [`The next recovery point is not complete: ${recoveryPointProblem}`],
    ),
    ...(topics.ok ? [] : [`What the backup has of each topic is unknown: ${topics.error.message}`]),
  ];
  return success({ backup: { ...backup, ...(topics.ok && topics.value), problems } });
}

async function beginPoint(context: GatewayContext, call: AdminCall): BackupResponse {
  const brokers = await brokerStatuses(context, brokerBackupRpcs.backUp, call, STORE_TIMEOUT_MS);
  if (!brokers.ok) return brokers;
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const { image } = metadata.value;
  const problems = uploadProblems(context, image, brokers.value);
  if (problems.length > 0) return failure('KAFKA_STORAGE_ERROR', `The backup is not complete. ${problems.join(' ')}`);
  const begun = await createRecoveryPoint(context, 0, call);
  return begun.ok ? success({ backup: backupMessage(context, image, brokers.value) }) : begun;
}

async function completePoint(context: GatewayContext, call: AdminCall): BackupResponse {
  const completed = await createRecoveryPoint(context, STORE_TIMEOUT_MS, call);
  if (!completed.ok) return completed;
  // The time of the point is in the metadata log, which this gateway may not have applied that far.
  const caughtUp = await context.read({ readConsistency: ReadConsistency.LINEARIZABLE }, call);
  return caughtUp.ok ? getBackup(context, { includeTopics: false }, call) : caughtUp;
}

async function createRecoveryPoint(context: GatewayContext, waitMs: number, call: AdminCall) {
  const id = coordinatorId(context);
  if (!id.ok) return id;
  const timeoutMs = waitMs + RESPONSE_MARGIN_MS;
  return context.callBroker(id.value, brokerBackupRpcs.createRecoveryPoint, { waitMs }, call, timeoutMs);
}

async function purgeDeletedTopic(
  context: GatewayContext,
  { name }: AdminRequest<typeof BackupService, 'purgeDeletedTopic'>,
  call: AdminCall,
): AdminResponse<typeof BackupService, 'purgeDeletedTopic'> {
  const id = coordinatorId(context);
  if (!id.ok) return id;
  const request = { topic: resourceId(name) };
  const purged = await context.callBroker(
    id.value,
    brokerBackupRpcs.purgeDeletedTopic,
    request,
    call,
    STORE_TIMEOUT_MS,
  );
  if (!purged.ok) return purged;
  return success({ topicCount: purged.value.topicCount, objectCount: BigInt(purged.value.objectCount) });
}

function statusesOf(brokers: readonly BrokerStatus[]): readonly Plain<BackupStatus>[] {
  return brokers.flatMap(({ response }) => (response.ok ? [response.value.status] : []));
}

function backupMessage(context: GatewayContext, image: MetadataImage, brokers: readonly BrokerStatus[]) {
  const statuses = statusesOf(brokers);
  const [{ url = '', intervalMs = -1 } = {}] = statuses;
  const pointMs = recoveryPointMs(image);
  const loss = describeLoss(statuses);
  return {
    url,
    ...(pointMs !== undefined && { time: timestampMessage(pointMs) }),
    ...(intervalMs > 0 && { interval: durationFromMs(intervalMs) }),
    overdue: isOverdue({ sinceMs: pointMs, intervalMs, nowMs: context.platform.clock.wallMs() }),
    encrypted: statuses.length > 0 && statuses.every(({ encrypted }) => encrypted),
    problems: [
      ...(loss === undefined ? [] : [`${loss.problem} ${loss.action}`]),
      ...uploadProblems(context, image, brokers),
    ],
  } satisfies MessageInitShape<typeof BackupSchema>;
}

/** Why the metadata, the group offsets or the schemas are not uploaded. Only these problems fail CreateBackup. */
function uploadProblems(
  context: GatewayContext,
  image: MetadataImage,
  brokers: readonly BrokerStatus[],
): readonly string[] {
  const orphans = partsWithoutWriter(context, image, statusesOf(brokers));
  const noWriter = `No broker that responds uploads ${orphans.join(' and ')}.`;
  return [...brokerProblems(brokers), ...(orphans.length > 0 ? [noWriter] : [])];
}

function partsWithoutWriter(
  context: GatewayContext,
  image: MetadataImage,
  statuses: readonly Plain<BackupStatus>[],
): readonly string[] {
  const partitionsOf = (topic: string): number => image.topicByName(topic)?.partitionCount ?? 0;
  const hasSchemas = partitionsOf(context.server.string('schema.registry.topic')) > 0;
  const offsets = statuses.reduce((left, each) => left - each.offsetsPartitionCount, partitionsOf(OFFSETS_TOPIC));
  return [
    ...(statuses.some(({ uploadsMetadata }) => uploadsMetadata) ? [] : ['the metadata']),
    ...(hasSchemas && !statuses.some(({ uploadsSchemas }) => uploadsSchemas) ? ['the schemas'] : []),
    ...(offsets > 0 ? [`${offsets} partition(s) of ${OFFSETS_TOPIC}`] : []),
  ];
}

/** The errors of the brokers. Brokers with the same error share one entry. */
function brokerProblems(brokers: readonly BrokerStatus[]): readonly string[] {
  const byProblem = new Map<string, readonly number[]>();
  for (const { brokerId, response } of brokers) {
    const { suspendedReason, error } = response.ok
      ? response.value.status
      : { suspendedReason: '', error: response.error.message };
    const problem = suspendedReason || error;
    if (problem !== '') byProblem.set(problem, [...(byProblem.get(problem) ?? []), brokerId]);
  }
  return [...byProblem].map(([problem, ids]) => `On ${idsText('broker', ids)}: ${problem}`);
}
