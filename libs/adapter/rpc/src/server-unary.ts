import { status, type sendUnaryData } from '@grpc/grpc-js';
import { MalformedInput } from '@milena/bytes';
import { errorInfo, failure as failed, type Result } from '@milena/model';
import type { ObservedCall } from './call-instruments';
import { failureStatus } from './failure-status';
import { rethrowOutside } from './pass-through';

type Answer = () => Promise<Result<Uint8Array>>;

/** What the handler makes of a request; undefined when it broke an invariant, which stops the process. */
async function outcomeOf(answer: Answer): Promise<Result<Uint8Array> | undefined> {
  try {
    return await answer();
  } catch (error) {
    if (error instanceof MalformedInput) return failed('INVALID_REQUEST', error.message);
    rethrowOutside(error);
    return undefined;
  }
}

/** Answers one unary call. */
export async function answerUnary(
  answer: Answer,
  observed: ObservedCall,
  respond: sendUnaryData<Uint8Array>,
): Promise<void> {
  const outcome = await outcomeOf(answer);
  if (outcome === undefined) return respond({ code: status.INTERNAL, details: 'internal error' });
  if (outcome.ok) {
    observed.end(undefined);
    return respond(null, outcome.value);
  }
  const { code, message } = outcome.error;
  observed.end({ reason: 'status', status: errorInfo(code).grpcStatus, failure: outcome.error, message });
  respond(failureStatus(outcome.error));
}
