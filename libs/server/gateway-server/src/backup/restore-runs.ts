import { fromBinary } from '@bufbuild/protobuf';
import { timestampMs, type Timestamp } from '@bufbuild/protobuf/wkt';
import { resourceId, type AdminRequest, type AdminStream, type AdminStreamCall } from '@milena/admin-api';
import { brokerBackupRpcs, type Plain } from '@milena/cluster-protocol';
import { success, type Result } from '@milena/model';
import {
  RestoreClusterResponseSchema,
  type BackupService,
  type RestoreClusterResponse,
} from '@milena/proto/admin/backup';
import type { StartRestoreRequest } from '@milena/proto/broker/broker_backup';
import type { GatewayContext } from '../gateway-context';
import { brokerStatuses } from './broker-statuses';
import { coordinatorId } from './tiered-broker-ids';

const REPORT_POLL_MS = 200;
/** A broker that does not respond this many times in a row ends the stream. The run may still be in progress. */
const REPORT_ATTEMPTS_MAX = 5;

type RunOptions = Omit<Plain<StartRestoreRequest>, 'principal' | 'remoteAddress'>;

const DEFAULTS: RunOptions = {
  validateOnly: false,
  takeOver: false,
  allowDataLoss: false,
  unlimitedRetention: false,
  asOfMs: 0,
  topic: '',
  topicId: '',
  newTopic: '',
  verify: false,
  checksums: false,
};

/** Handles RestoreCluster. */
export async function* restoreCluster(
  context: GatewayContext,
  request: AdminRequest<typeof BackupService, 'restoreCluster'>,
  call: AdminStreamCall,
): AdminStream<typeof BackupService, 'restoreCluster'> {
  const brokers = await brokerStatuses(context, brokerBackupRpcs.getBackupStatus, call);
  if (!brokers.ok) return yield brokers;
  // Two restores must not run side by side, and a broker that does not respond may be running one.
  for (const { response } of brokers.value) if (!response.ok) return yield response;
  const running = brokers.value.find(({ response }) => response.ok && response.value.status.restoring);
  const { brokerId = -1 } = running ?? brokers.value[0] ?? {};
  const { validateOnly, takeOver, allowDataLoss, unlimitedRetention, asOfTime } = request;
  const options = { validateOnly, takeOver, allowDataLoss, unlimitedRetention, asOfMs: asOfMs(asOfTime) };
  yield* run(context, brokerId, options, call);
}

/** Handles RestoreTopic. */
export async function* restoreTopic(
  context: GatewayContext,
  request: AdminRequest<typeof BackupService, 'restoreTopic'>,
  call: AdminStreamCall,
): AdminStream<typeof BackupService, 'restoreTopic'> {
  const id = coordinatorId(context);
  if (!id.ok) return yield id;
  const { name, topicId, newName, validateOnly, allowDataLoss, unlimitedRetention, asOfTime } = request;
  const names = { topic: resourceId(name), topicId, newTopic: newName === '' ? '' : resourceId(newName) };
  const options = { ...names, validateOnly, allowDataLoss, unlimitedRetention, asOfMs: asOfMs(asOfTime) };
  yield* run(context, id.value, options, call);
}

/** Handles VerifyBackup. */
export async function* verifyBackup(
  context: GatewayContext,
  { checksums }: AdminRequest<typeof BackupService, 'verifyBackup'>,
  call: AdminStreamCall,
): AdminStream<typeof BackupService, 'verifyBackup'> {
  const id = coordinatorId(context);
  if (!id.ok) return yield id;
  yield* run(context, id.value, { verify: true, checksums }, call);
}

/** The broker reads 0 as no time, so the first millisecond of 1970 must not become 0. */
function asOfMs(time: Timestamp | undefined): number {
  return time === undefined ? 0 : Math.max(1, timestampMs(time));
}

/** Starts a restore or a verification on a broker, or joins the same one, and yields its report. */
async function* run(
  context: GatewayContext,
  brokerId: number,
  options: Partial<RunOptions>,
  call: AdminStreamCall,
): AsyncGenerator<Result<Pick<RestoreClusterResponse, 'report'>>> {
  const { principal, remoteAddress, access } = call;
  const request = { ...DEFAULTS, ...options, principal, remoteAddress };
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
    for (const message of messages) yield success({ report: fromBinary(RestoreClusterResponseSchema, message).report });
    if (complete) return;
    position += messages.length;
    if (messages.length === 0) await call.sleep(REPORT_POLL_MS);
  }
}
