import { status, type sendUnaryData } from '@grpc/grpc-js';
import { MalformedInput } from '@milena/bytes';
import { failure as failed, type Result } from '@milena/model';
import { statusOf } from '@milena/platform';
import type { ObservedCall } from './call-instruments';
import { failureStatus } from './failure-status';
import { rethrowOutside } from './pass-through';

type RunHandler = () => Promise<Result<Uint8Array>>;

async function outcomeOf(response: RunHandler): Promise<Result<Uint8Array> | undefined> {
  try {
    return await response();
  } catch (error) {
    if (error instanceof MalformedInput) return failed('INVALID_REQUEST', error.message);
    rethrowOutside(error);
    return undefined;
  }
}

/**
 * Runs the handler of a unary call. Resolves to undefined if it violated an invariant, which terminates the process.
 */
export async function runUnaryHandler(
  response: RunHandler,
  observed: ObservedCall,
): Promise<Result<Uint8Array> | undefined> {
  const outcome = await outcomeOf(response);
  if (outcome !== undefined) observed.end(outcome.ok ? undefined : statusOf(outcome.error));
  return outcome;
}

/** Sends the outcome of a unary call as a gRPC response or status. */
export function respondWith(outcome: Result<Uint8Array> | undefined, respond: sendUnaryData<Uint8Array>): void {
  if (outcome === undefined) respond({ code: status.INTERNAL, details: 'internal error' });
  else if (outcome.ok) respond(null, outcome.value);
  else respond(failureStatus(outcome.error));
}
