import { MalformedInput } from '@milena/bytes';
import type { Rpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel } from '@milena/controller-client';
import { failure, success, type Result } from '@milena/model';
import type { ChannelFailure, Platform, TraceContext } from '@milena/platform';

/** Maximum time for which a client request may block its connection while waiting for the controller. */
const CONTROLLER_WAIT_MAX_MS = 60_000;

/** A request to the controller for a metadata change. `timeoutMs` is how long the caller waits. */
export interface TimedChange {
  readonly timeoutMs: number;
}

/** The controller's response to a metadata change. `metadataOffset` is the last offset written, negative if none. */
export interface MetadataChange {
  readonly metadataOffset: number;
}

/** The parts of a broker that `changeMetadata` needs. */
export interface ControllerCaller {
  readonly platform: Platform;
  readonly controllerChannel: ActiveControllerChannel;
  /** Resolves to true once this node has applied `offset` of the metadata log, or to false after the timeout. */
  waitForMetadata(offset: number, timeoutMs: number): Promise<boolean>;
}

/**
 * Sends a metadata change to the active controller, then waits until this broker's metadata image contains it, so that
 * the client can read its own change. The request's timeout covers both steps. If only the second step times out, the
 * controller's response is still returned.
 */
export async function changeMetadata<Request extends TimedChange, Response extends MetadataChange>(
  caller: { readonly broker: ControllerCaller; readonly trace: TraceContext | undefined },
  rpc: Rpc<Request, Response>,
  request: Request,
): Promise<Result<Response>> {
  const deadlineMs = changeDeadlineMs(caller.broker, request);
  const response = await requestChange(caller, rpc, request);
  if (response.ok) await waitForChange(caller.broker, response.value.metadataOffset, deadlineMs);
  return response;
}

/** The monotonic time at which a change that begins now times out. */
export function changeDeadlineMs({ platform }: ControllerCaller, request: TimedChange): number {
  return platform.clock.monotonicMs() + boundedTimeoutMs(request);
}

/** Waits until this broker has applied `offset`, which is negative if nothing was written, or until the deadline. */
export async function waitForChange(broker: ControllerCaller, offset: number, deadlineMs: number): Promise<void> {
  if (offset < 0) return;
  await broker.waitForMetadata(offset, Math.max(0, deadlineMs - broker.platform.clock.monotonicMs()));
}

/** Sends a metadata change to the active controller, and returns its response. */
export async function requestChange<Request extends TimedChange, Response>(
  { broker, trace }: { readonly broker: ControllerCaller; readonly trace: TraceContext | undefined },
  rpc: Rpc<Request, Response>,
  request: Request,
): Promise<Result<Response>> {
  const timeoutMs = boundedTimeoutMs(request);
  const outcome = await broker.controllerChannel.unary(
    rpc.method,
    rpc.encodeRequest({ ...request, timeoutMs }),
    timeoutMs,
    trace,
  );
  return outcome.ok ? decoded(rpc, outcome.value) : channelFailure(outcome.error);
}

function boundedTimeoutMs({ timeoutMs }: TimedChange): number {
  return Math.min(CONTROLLER_WAIT_MAX_MS, Math.max(1, timeoutMs));
}

/**
 * Maps a transport failure to a Kafka error. REQUEST_TIMED_OUT (timeout or broken connection) and NOT_CONTROLLER are
 * retriable; after REQUEST_TIMED_OUT the change may or may not have been made.
 */
function channelFailure({ reason, status, message }: ChannelFailure): Result<never> {
  if (reason === 'timeout' || reason === 'reset' || status === 'DEADLINE_EXCEEDED') {
    return failure('REQUEST_TIMED_OUT', `The controller did not respond in time: ${message}`);
  }
  if (status === 'UNIMPLEMENTED')
    return failure('UNSUPPORTED_VERSION', 'The active controller does not support this request.');
  if (status === 'INVALID_ARGUMENT') return failure('INVALID_REQUEST', message);
  return failure('NOT_CONTROLLER', `Failed to reach the active controller: ${message}`);
}

function decoded<Request, Response>(rpc: Rpc<Request, Response>, bytes: Uint8Array): Result<Response> {
  try {
    return success(rpc.decodeResponse(bytes));
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return failure('UNKNOWN_SERVER_ERROR', `Failed to decode the controller's response: ${error.message}`);
  }
}
