import { setTimeout as delay } from 'node:timers/promises';
import { errorInfo, errorName } from '@milena/model';
import { throwOnError } from './kafka-failure';

/**
 * Retry timeout: long enough for __consumer_offsets to be created on first use, or for a new coordinator to load its
 * groups.
 */
const WITHIN_MS = 15_000;
const PAUSE_MS = 100;

/** A response with a Kafka error code. */
export interface ResponseWithErrorCode {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

/**
 * Repeats a request while it fails with a retriable error. Throws a CommandFailure for any other error, or at the
 * timeout.
 */
export async function retryOnRetriableError<Answer extends ResponseWithErrorCode>(
  subject: string,
  ask: () => Promise<Answer>,
): Promise<Answer> {
  const deadline = performance.now() + WITHIN_MS;
  for (;;) {
    const answer = await ask();
    const passes = answer.errorCode !== 0 && errorInfo(errorName(answer.errorCode)).retriable;
    if (!passes || performance.now() > deadline) {
      throwOnError(subject, answer.errorCode, answer.errorMessage);
      return answer;
    }
    await delay(PAUSE_MS);
  }
}
