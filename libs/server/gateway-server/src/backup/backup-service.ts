import { fromBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { durationFromMs } from '@bufbuild/protobuf/wkt';
import {
  adminMethods,
  type AdminCall,
  type AdminMethod,
  type AdminRequest,
  type AdminStream,
  type AdminStreamCall,
} from '@milena/admin-api';
import { brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import { OFFSETS_TOPIC } from '@milena/metadata';
import { failure, idsText, success, type Result } from '@milena/model';
import { BackupService, RestoreClusterResponseSchema, type BackupSchema } from '@milena/proto/admin/backup';
import type { BackupStatus } from '@milena/proto/broker/broker_backup';
import type { GatewayContext } from '../gateway-context';
import { timestampMessage } from '../timestamp';
import { describeLoss } from './describe-loss';
import { rebuildManifest, resumeRetention, takeOverStore } from './store-repairs';
import { tieredBrokerIds } from './tiered-broker-ids';

const BACK_UP_TIMEOUT_MS = 300_000;
const REPORT_POLL_MS = 200;
/** A broker that does not respond this many times in a row ends the stream. The restore may still be running. */
const REPORT_ATTEMPTS_MAX = 5;

interface BrokerStatus {
  readonly brokerId: number;
  readonly response: Result<{ readonly status: Plain<BackupStatus> }>;
}

/** The handlers of BackupService. The brokers do the work, because only they have access to the object store. */
export function backupService(context: GatewayContext): readonly AdminMethod[] {
  return adminMethods(BackupService, {
    async getBackup(_request, call) {
      const statuses = await callBrokers(context, brokerBackupRpcs.getBackupStatus, call);
      return statuses.ok
        ? success({ backup: withLoss(backupMessage(context, statuses.value), statuses.value) })
        : statuses;
    },
    async createBackup(_request, call) {
      const statuses = await callBrokers(context, brokerBackupRpcs.backUp, call, BACK_UP_TIMEOUT_MS);
      if (!statuses.ok) return statuses;
      const backup = backupMessage(context, statuses.value);
      if (backup.problems.length === 0) return success({ backup: withLoss(backup, statuses.value) });
      return failure('KAFKA_STORAGE_ERROR', `The backup is not complete. ${backup.problems.join(' ')}`);
    },
    restoreCluster: (request, call) => restoreCluster(context, request, call),
    takeOverStore: (request, call) => takeOverStore(context, request, call),
    resumeRetention: (request, call) => resumeRetention(context, request, call),
    rebuildManifest: (request, call) => rebuildManifest(context, request, call),
  });
}

/** Calls the unfenced brokers that have tiered storage, of which there is at least one. The result is in order of id. */
async function callBrokers(
  context: GatewayContext,
  rpc: typeof brokerBackupRpcs.getBackupStatus,
  call: AdminCall,
  timeoutMs?: number,
): Promise<Result<readonly BrokerStatus[]>> {
  const ids = tieredBrokerIds(context);
  if (!ids.ok) return ids;
  const statuses = ids.value.map(async (id) => ({
    brokerId: id,
    response: await context.callBroker(id, rpc, {}, call, timeoutMs),
  }));
  return success(await Promise.all(statuses));
}

function statusesOf(brokers: readonly BrokerStatus[]): readonly Plain<BackupStatus>[] {
  return brokers.flatMap(({ response }) => (response.ok ? [response.value.status] : []));
}

/** Adds a loss of offsets or schemas to the problems. Unlike the other problems, it does not fail CreateBackup. */
function withLoss(backup: ReturnType<typeof backupMessage>, brokers: readonly BrokerStatus[]) {
  const loss = describeLoss(statusesOf(brokers));
  return loss === undefined ? backup : { ...backup, problems: [`${loss.problem} ${loss.action}`, ...backup.problems] };
}

function backupMessage(context: GatewayContext, brokers: readonly BrokerStatus[]) {
  const statuses = statusesOf(brokers);
  const writers = statuses.filter(
    (each) => each.uploadsMetadata || each.uploadsSchemas || each.offsetsPartitionCount > 0,
  );
  const orphans = partsWithoutWriter(context, statuses);
  const timeMs = Math.min(...writers.map(({ lastSuccessMs }) => lastSuccessMs));
  const [{ url = '', intervalMs = -1 } = {}] = statuses;
  const noWriter = `No broker that responds uploads ${orphans.join(' and ')}.`;
  return {
    url,
    ...(orphans.length === 0 && timeMs >= 0 && { time: timestampMessage(timeMs) }),
    ...(intervalMs > 0 && { interval: durationFromMs(intervalMs) }),
    encrypted: statuses.length > 0 && statuses.every(({ encrypted }) => encrypted),
    problems: [...brokerProblems(brokers), ...(orphans.length > 0 ? [noWriter] : [])],
  } satisfies MessageInitShape<typeof BackupSchema>;
}

function partsWithoutWriter(context: GatewayContext, statuses: readonly Plain<BackupStatus>[]): readonly string[] {
  const metadata = context.metadata();
  const partitionsOf = (topic: string): number =>
    (metadata.ok ? metadata.value.image.topicByName(topic)?.partitionCount : undefined) ?? 0;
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

async function* restoreCluster(
  context: GatewayContext,
  { validateOnly, takeOver, allowDataLoss, unlimitedRetention }: AdminRequest<typeof BackupService, 'restoreCluster'>,
  call: AdminStreamCall,
): AdminStream<typeof BackupService, 'restoreCluster'> {
  const { principal, remoteAddress, access } = call;
  const brokers = await callBrokers(context, brokerBackupRpcs.getBackupStatus, call);
  if (!brokers.ok) return yield brokers;
  // Two restores must not run side by side, and a broker that does not respond may be running one.
  for (const { response } of brokers.value) if (!response.ok) return yield response;
  const running = brokers.value.find(({ response }) => response.ok && response.value.status.restoring);
  const { brokerId = -1 } = running ?? brokers.value[0] ?? {};
  const request = { principal, remoteAddress, validateOnly, takeOver, allowDataLoss, unlimitedRetention };
  const started = await context.callBroker(brokerId, brokerBackupRpcs.startRestore, request, call);
  if (!started.ok) return yield started;
  // Without the trace, which would otherwise get a span for every poll.
  const untraced = { principal, remoteAddress, access };
  for (let position = 0, failures = 0; !call.signal.aborted;) {
    const read = { runId: started.value.runId, position };
    const page = await context.callBroker(brokerId, brokerBackupRpcs.readRestoreReport, read, untraced);
    failures = page.ok ? 0 : failures + 1;
    const isSilent = !page.ok && ['REQUEST_TIMED_OUT', 'BROKER_NOT_AVAILABLE'].includes(page.error.code);
    if (!page.ok && (!isSilent || failures === REPORT_ATTEMPTS_MAX)) return yield page;
    const { messages = [], complete = false } = page.ok ? page.value : {};
    for (const message of messages) yield success(fromBinary(RestoreClusterResponseSchema, message));
    if (complete) return;
    position += messages.length;
    if (messages.length === 0) await call.sleep(REPORT_POLL_MS);
  }
}
