import type { Rpc } from '@milena/cluster-protocol';
import type { Result } from '@milena/model';
import type { Clock } from '@milena/platform';
import type { ActiveControllerChannel } from '@milena/raft-driver';
import type { AdminCall } from '../admin-method';
import { callFailure, decodePeerResponse } from '../call-failure';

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
  let last: Promise<unknown> = Promise.resolve();
  return async (rpc, request, { trace }) => {
    const deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
    const bytes = rpc.encodeRequest(request);
    const sent = last.then(() => channel.unary(rpc.method, bytes, deadlineMs - clock.monotonicMs(), trace));
    last = sent.then(() => undefined);
    const outcome = await sent;
    const peer = 'the controller';
    if (outcome.ok) return decodePeerResponse(rpc, outcome.value, peer);
    return { ok: false, error: callFailure(outcome.error, 'NOT_CONTROLLER', peer) };
  };
}
