import type { SpanAttributes } from '@milena/platform';
import { partitionAttributes, type AppendOutcome, type FetchEntry, type FetchOutcome } from '@milena/replica-manager';

/** The attributes of `kafka Produce`. Topic, partition and offset are those of the request's first batch. */
export function producedAttributes(acks: number, outcomes: readonly AppendOutcome[]): SpanAttributes {
  const [first] = outcomes;
  return {
    'messaging.operation.type': 'send',
    ...(first && partitionAttributes(first.topicPartition, first.baseOffset)),
    'milena.acks': acks === -1 ? 'all' : `${acks}`,
    'milena.partitions': outcomes.length,
  };
}

/**
 * The attributes of `kafka Fetch`. Topic, partition and fetch offset are those of the first partition that returned
 * records. `outcomes` has the order of `entries`.
 */
export function fetchedAttributes(entries: readonly FetchEntry[], outcomes: readonly FetchOutcome[]): SpanAttributes {
  const served = entries.filter((_entry, index) => (outcomes[index]?.records.length ?? 0) > 0);
  const [first] = served;
  return {
    'messaging.operation.type': 'receive',
    ...(first && partitionAttributes(first.topicPartition, first.fetchOffset)),
    'milena.partitions': served.length,
    'milena.bytes': outcomes.reduce((sum, { records }) => sum + records.length, 0),
  };
}
