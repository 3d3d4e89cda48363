import type { AdminCall } from '@milena/admin-api';
import type { Rpc } from '@milena/cluster-protocol';
import { callController, type ActiveControllerChannel } from '@milena/controller-client';
import type { Result } from '@milena/model';
import { SerialQueue, type Clock } from '@milena/platform';

/** Timeout of one call, including its wait for earlier calls. */
const TIMEOUT_MS = 5_000;

/** Calls a method of a controller's HistoryService. */
export type CallHistory = <Request, Response>(
  rpc: Rpc<Request, Response>,
  request: Request,
  call: Pick<AdminCall, 'trace'>,
) => Promise<Result<Response>>;

/**
 * Sends one call at a time, however many callers read the history, so that a gateway never occupies the controller for
 * longer than one read.
 */
export function createCallHistory(channel: ActiveControllerChannel, clock: Clock): CallHistory {
  const calls = new SerialQueue();
  return (rpc, request, { trace }) => {
    const deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
    return calls.run(() => callController(channel, rpc, request, deadlineMs - clock.monotonicMs(), trace));
  };
}
