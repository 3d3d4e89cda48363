import { unlessMalformed } from '@milena/bytes';
import type { Rpc } from '@milena/cluster-protocol';
import type { ControllerCalls } from '@milena/controller-client';
import { sleep, type ChannelFailure, type Platform, type TraceContext } from '@milena/platform';

/**
 * Calls the active controller, following a failover if necessary. Resolves to undefined on failure or timeout; never
 * rejects.
 */
export type CallController = <Request, Response>(
  rpc: Rpc<Request, Response>,
  request: Request,
  timeoutMs: number,
  trace?: TraceContext,
) => Promise<Response | undefined>;

/** Backoff before retrying a call that the controller throttled. */
const BUSY_PAUSE_MS = 50;

/** Creates a `CallController` on a channel to the active controller. */
export function createCallController(
  channel: ControllerCalls,
  { clock, timers, logger }: Pick<Platform, 'clock' | 'timers' | 'logger'>,
): CallController {
  return async (rpc, request, timeoutMs, trace) => {
    const bytes = rpc.encodeRequest(request);
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    for (let leftMs = timeoutMs; leftMs > 0; leftMs = deadlineMs - clock.monotonicMs()) {
      const outcome = await channel.unary(rpc.method, bytes, leftMs, trace);
      if (outcome.ok) return unlessMalformed(() => rpc.decodeResponse(outcome.value));
      if (!isBusy(outcome.error)) {
        logger.debug('failed to call the active controller', { method: rpc.method, reason: outcome.error.message });
        return undefined;
      }
      await sleep(timers, BUSY_PAUSE_MS);
    }
    return undefined;
  };
}

/** Whether the controller throttled the call, without executing it, because too many requests are in flight. */
function isBusy({ failure }: ChannelFailure): boolean {
  return failure?.code === 'THROTTLING_QUOTA_EXCEEDED';
}
