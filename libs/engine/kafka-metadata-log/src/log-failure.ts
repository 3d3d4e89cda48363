import { MalformedInput } from '@milena/bytes';
import { failure, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';

/** Converts an error about the content or the I/O of Kafka's files to a failure. Rethrows any other error. */
export function logFailure(action: string, error: unknown): Result<never> {
  if (!(error instanceof MalformedInput || error instanceof DiskError)) throw error;
  const code = error instanceof DiskError ? 'KAFKA_STORAGE_ERROR' : 'CORRUPT_MESSAGE';
  return failure(code, `failed to ${action} Kafka's metadata log: ${error.message}`);
}
