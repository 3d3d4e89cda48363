import { changeMetadata } from '@milena/broker-lifecycle';
import type { Plain, Rpc } from '@milena/cluster-protocol';
import { failure, type Result } from '@milena/model';
import { pause, type ObjectStore } from '@milena/platform';
import type { StartRestoreRequest } from '@milena/proto/broker/broker_backup';
import type { BackupContext } from '../backup-context';
import type { RestoreReport } from './restore-report';

const CALL_TIMEOUT_MS = 30_000;
/** How long a call to a partition's leader is repeated. A new cluster first creates the topic and elects its leaders. */
const LEADER_WAIT_MS = 60_000;
const LEADER_BACKOFF_MS = 250;

/** One pass of a restore over a backup. Every restore is a pass that changes nothing, and then one that does. */
export interface RestorePass extends BackupContext {
  readonly source: ObjectStore;
  readonly request: Plain<StartRestoreRequest>;
  readonly isDryRun: boolean;
  readonly report: RestoreReport;
}

/** Sends a change to the active controller on behalf of the administrator, and waits until this broker has applied it. */
export async function change<
  Request extends { readonly principal: string; readonly timeoutMs: number },
  Response extends { readonly metadataOffset: number },
>(
  pass: RestorePass,
  rpc: Rpc<Request, Response>,
  request: Omit<Request, 'principal' | 'timeoutMs'>,
): Promise<Result<Response>> {
  if (pass.signal.aborted) return STOPPING;
  const complete = { ...request, principal: pass.request.principal, timeoutMs: CALL_TIMEOUT_MS } as Request;
  return changeMetadata({ broker: pass, trace: undefined }, rpc, complete);
}

/** Calls the broker that `locate` names, until that succeeds. A response with a `rejection` is a failure. */
export async function callLeader<Request, Response extends { readonly rejection: string }>(
  { platform, peers, signal }: RestorePass,
  locate: () => Promise<Result<{ readonly nodeId: number }>>,
  rpc: Rpc<Request, Response>,
  request: Request,
): Promise<Result<Response>> {
  const deadlineMs = platform.clock.monotonicMs() + LEADER_WAIT_MS;
  while (!signal.aborted) {
    const leader = await locate();
    const response = leader.ok
      ? await peers.call(leader.value.nodeId, rpc, request, { timeoutMs: CALL_TIMEOUT_MS })
      : leader;
    if (response.ok)
      return response.value.rejection === '' ? response : failure('POLICY_VIOLATION', response.value.rejection);
    if (platform.clock.monotonicMs() >= deadlineMs) return response;
    await pause(platform.timers, LEADER_BACKOFF_MS, signal);
  }
  return STOPPING;
}

const STOPPING = failure('BROKER_NOT_AVAILABLE', 'The broker that carries out the restore is stopping.');
