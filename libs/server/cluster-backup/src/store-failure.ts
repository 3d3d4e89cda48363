import { failure, type Result } from '@milena/model';
import type { RemoteError } from '@milena/remote-log';

/** Converts an error of the store to a Kafka error. */
export function storeFailure({ message }: RemoteError): Result<never> {
  return failure('KAFKA_STORAGE_ERROR', message);
}
