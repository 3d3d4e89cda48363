import { MalformedInput } from '@milena/bytes';
import type { Rpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { failure, type Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';

/** Calls the active controller. No response yields REQUEST_TIMED_OUT, a malformed response UNKNOWN_SERVER_ERROR. */
export async function callController<Request, Response extends Result<unknown>>(
  channel: ActiveControllerChannel,
  rpc: Rpc<Request, Response>,
  request: Request,
  timeoutMs: number,
  trace?: TraceContext,
): Promise<Response | Result<never>> {
  const outcome = await channel.unary(rpc.method, rpc.encodeRequest(request), timeoutMs, trace);
  if (!outcome.ok)
    return failure('REQUEST_TIMED_OUT', `No response from the active controller: ${outcome.error.message}`);
  try {
    return rpc.decodeResponse(outcome.value);
  } catch (error) {
    if (error instanceof MalformedInput) return failure('UNKNOWN_SERVER_ERROR', error.message);
    throw error;
  }
}
