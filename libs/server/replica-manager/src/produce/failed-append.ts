import type { ErrorName, TopicPartition, Uuid } from '@milena/model';
import type { AppendOutcome } from './append-request';

/** Builds the produce result for a failed append. */
export function failedAppend(
  entry: { readonly topicPartition: TopicPartition; readonly topicId?: Uuid },
  error: ErrorName,
  facts: Partial<Pick<AppendOutcome, 'message' | 'currentLeader' | 'logStartOffset' | 'rejectedRecords'>> = {},
): AppendOutcome {
  const { topicPartition, topicId } = entry;
  return {
    topicPartition,
    ...(topicId === undefined ? {} : { topicId }),
    error,
    baseOffset: -1,
    appendTimestamp: -1,
    logStartOffset: -1,
    ...facts,
  };
}
