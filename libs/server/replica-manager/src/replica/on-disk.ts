import { failure, type Result } from '@milena/model';
import { DiskError } from '@milena/platform';

/** Runs a log operation. On a DiskError it calls `onFailed` and returns KAFKA_STORAGE_ERROR. */
export function onDisk<T>(work: () => Result<T>, onFailed?: (error: DiskError) => void): Result<T> {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    onFailed?.(error);
    return failure('KAFKA_STORAGE_ERROR', error.message);
  }
}
