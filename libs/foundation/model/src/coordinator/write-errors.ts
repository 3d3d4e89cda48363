import type { ErrorName } from '../error-code';

/** Maps a failed append of a group record to the error for the client, a retriable one where a retry is safe. */
export function groupWriteError(error: ErrorName): ErrorName {
  switch (error) {
    case 'NOT_LEADER_OR_FOLLOWER':
    case 'FENCED_LEADER_EPOCH':
    case 'UNKNOWN_LEADER_EPOCH':
    case 'KAFKA_STORAGE_ERROR':
    case 'NOT_COORDINATOR':
      return 'NOT_COORDINATOR';
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE':
    case 'INVALID_TIMESTAMP':
      return 'UNKNOWN_SERVER_ERROR';
    default:
      return 'COORDINATOR_NOT_AVAILABLE';
  }
}

/**
 * Maps a failed append of an offset commit to the error for the client. Like `groupWriteError`, except that an
 * oversized commit is INVALID_COMMIT_OFFSET_SIZE.
 */
export function offsetWriteError(error: ErrorName): ErrorName {
  // Transactional commit: the producer was fenced, or its transaction is not in a state that allows the commit.
  if (error === 'INVALID_PRODUCER_EPOCH' || error === 'INVALID_TXN_STATE') return error;
  const tooLarge = error === 'MESSAGE_TOO_LARGE' || error === 'RECORD_LIST_TOO_LARGE';
  return tooLarge ? 'INVALID_COMMIT_OFFSET_SIZE' : groupWriteError(error);
}
