import { errorCode, type ErrorName } from '@milena/model';

/** The first versions of an API that support the newer transaction errors. */
export interface KnownErrors {
  /** First version with PRODUCER_FENCED (KIP-588); older versions get INVALID_PRODUCER_EPOCH. */
  readonly fencedSince: number;
  /** First version with TRANSACTION_ABORTABLE (KIP-890); older versions get INVALID_TXN_STATE. */
  readonly abortableSince: number;
}

/** Maps a transaction error to one that clients of the given version understand. */
export function producerError(
  error: ErrorName,
  version: number,
  { fencedSince, abortableSince }: KnownErrors,
): ErrorName {
  if (error === 'PRODUCER_FENCED' && version < fencedSince) return 'INVALID_PRODUCER_EPOCH';
  if (error === 'TRANSACTION_ABORTABLE' && version < abortableSince) return 'INVALID_TXN_STATE';
  return error;
}

/** Maps a transaction error to the numeric code that clients of the given version understand. */
export function producerErrorCode(error: ErrorName, version: number, known: KnownErrors): number {
  return errorCode(producerError(error, version, known));
}

/**
 * Replaces the errors that mean the transaction coordinator is unavailable, or is still completing the previous
 * transaction, with an error that makes the client retry on the same partition leader or group coordinator.
 */
export function mapRetriableCoordinatorError(error: ErrorName, retriableError: ErrorName): ErrorName {
  const isForLater: readonly ErrorName[] = [
    'CONCURRENT_TRANSACTIONS',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'COORDINATOR_NOT_AVAILABLE',
    'NETWORK_EXCEPTION',
    'NOT_COORDINATOR',
  ];
  return isForLater.includes(error) ? retriableError : error;
}
