import type { Rpc } from '@milena/cluster-protocol';
import type { Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type { ControllerCalls } from './active-controller-channel';
import { callFailure, decodePeerResponse } from './call-failure';

const PEER = 'the active controller';

/**
 * Sends a request to the active controller, and decodes the response. Fails with NOT_CONTROLLER if there is no active
 * controller, and with REQUEST_TIMED_OUT if it is unknown whether the request was executed.
 */
export async function callController<Request, Response>(
  channel: ControllerCalls,
  rpc: Rpc<Request, Response>,
  request: Request,
  timeoutMs: number,
  trace?: TraceContext,
): Promise<Result<Response>> {
  const outcome = await channel.unary(rpc.method, rpc.encodeRequest(request), timeoutMs, trace);
  if (outcome.ok) return decodePeerResponse(rpc, outcome.value, PEER);
  return { ok: false, error: callFailure(outcome.error, 'NOT_CONTROLLER', PEER) };
}
