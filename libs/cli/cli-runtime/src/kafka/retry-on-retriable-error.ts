import { setTimeout as delay } from 'node:timers/promises';
import { errorInfo, errorName } from '@milena/model';
import { throwOnError } from './kafka-failure';

/**
 * Retry timeout: long enough for __consumer_offsets to be created on first use, or for a new coordinator to load its
 * groups.
 */
const WITHIN_MS = 15_000;
const PAUSE_MS = 100;

export interface ResponseWithErrorCode {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

/**
 * Repeats a request while it fails with a retriable error. Throws a CommandFailure for any other error, or at the
 * timeout.
 */
export async function retryOnRetriableError<Response extends ResponseWithErrorCode>(
  subject: string,
  send: () => Promise<Response>,
): Promise<Response> {
  const deadline = performance.now() + WITHIN_MS;
  for (;;) {
    const response = await send();
    const passes = response.errorCode !== 0 && errorInfo(errorName(response.errorCode)).retriable;
    if (!passes || performance.now() > deadline) {
      throwOnError(subject, response.errorCode, response.errorMessage);
      return response;
    }
    await delay(PAUSE_MS);
  }
}
