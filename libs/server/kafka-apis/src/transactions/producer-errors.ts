import { errorCode, type ErrorName } from '@milena/model';

/** What a version of an API can say of a transaction: which errors its clients know. */
export interface KnownErrors {
  /** First version with PRODUCER_FENCED (KIP-588); older clients know INVALID_PRODUCER_EPOCH. */
  readonly fencedSince: number;
  /** First version with TRANSACTION_ABORTABLE (KIP-890); older clients know INVALID_TXN_STATE. */
  readonly abortableSince: number;
}

/** The error as clients of the version know it. */
export function producerError(
  error: ErrorName,
  version: number,
  { fencedSince, abortableSince }: KnownErrors,
): ErrorName {
  if (error === 'PRODUCER_FENCED' && version < fencedSince) return 'INVALID_PRODUCER_EPOCH';
  if (error === 'TRANSACTION_ABORTABLE' && version < abortableSince) return 'INVALID_TXN_STATE';
  return error;
}

/** The same, as Kafka's number. */
export function producerErrorCode(error: ErrorName, version: number, known: KnownErrors): number {
  return errorCode(producerError(error, version, known));
}

/**
 * What a leader or a group's coordinator says when the coordinator of the transaction cannot be asked now, or still ends the
 * transaction before: something that makes clients send their request again where they sent it.
 */
export function unlessAskedLater(error: ErrorName, askLater: ErrorName): ErrorName {
  const isForLater: readonly ErrorName[] = [
    'CONCURRENT_TRANSACTIONS',
    'COORDINATOR_LOAD_IN_PROGRESS',
    'COORDINATOR_NOT_AVAILABLE',
    'NETWORK_EXCEPTION',
    'NOT_COORDINATOR',
  ];
  return isForLater.includes(error) ? askLater : error;
}
