import { addToSet, type ErrorName, type ProducerIdentity, type TopicPartitions } from '@milena/model';
import { changed, unchanged, type Transaction, type TransactionDecision } from './transaction';
import type { TransactionsImage } from './transactions-image';

/** The partitions to add to a transaction or to verify (AddPartitionsToTxn). */
export interface TransactionPartitions extends ProducerIdentity {
  readonly transactionalId: string;
  readonly partitions: readonly TopicPartitions[];
}

/** Returns the error that prevents a producer from writing under its transactional id now, if any. */
function producerError(known: Transaction | undefined, producer: ProducerIdentity): ErrorName | undefined {
  if (known?.producerId !== producer.producerId) return 'INVALID_PRODUCER_ID_MAPPING';
  if (known.producerEpoch !== producer.producerEpoch) return 'PRODUCER_FENCED';
  const isEnding = known.status === 'PrepareCommit' || known.status === 'PrepareAbort';
  return isEnding ? 'CONCURRENT_TRANSACTIONS' : undefined;
}

/**
 * Handles AddPartitionsToTxn: adds partitions to the open transaction, or starts one. Errors:
 * INVALID_PRODUCER_ID_MAPPING, PRODUCER_FENCED, and CONCURRENT_TRANSACTIONS while the previous transaction is
 * completing.
 */
export function addPartitions(
  image: TransactionsImage,
  request: TransactionPartitions,
  wallMs: number,
): TransactionDecision<ErrorName> {
  const known = image.find(request.transactionalId);
  const error = producerError(known, request);
  if (error !== undefined || known === undefined) return unchanged(error ?? 'INVALID_PRODUCER_ID_MAPPING');
  const isOpen = known.status === 'Ongoing';
  if (isOpen && missing(known, request).length === 0) return unchanged('NONE');
  const value: Transaction = {
    ...known,
    status: 'Ongoing',
    partitions: merged(isOpen ? known.partitions : [], request.partitions),
    updatedMs: wallMs,
    startedMs: isOpen ? known.startedMs : wallMs,
  };
  return changed(request.transactionalId, value, 'NONE');
}

/**
 * Verifies that the open transaction includes the partitions, for older clients that add them explicitly (KIP-890).
 * Returns TRANSACTION_ABORTABLE if one is missing.
 */
export function verifyPartitions(image: TransactionsImage, request: TransactionPartitions): ErrorName {
  const known = image.find(request.transactionalId);
  const error = producerError(known, request);
  if (error !== undefined || known === undefined) return error ?? 'INVALID_PRODUCER_ID_MAPPING';
  return known.status === 'Ongoing' && missing(known, request).length === 0 ? 'NONE' : 'TRANSACTION_ABORTABLE';
}

function missing(known: Transaction, { partitions }: TransactionPartitions): readonly number[] {
  const present = byTopic(known.partitions);
  return partitions.flatMap(({ topic, partitions: wanted }) =>
    wanted.filter((partition) => present.get(topic)?.has(partition) !== true),
  );
}

function merged(before: readonly TopicPartitions[], added: readonly TopicPartitions[]): readonly TopicPartitions[] {
  return [...byTopic([...before, ...added])].map(([topic, partitions]) => ({ topic, partitions: [...partitions] }));
}

function byTopic(topics: readonly TopicPartitions[]): ReadonlyMap<string, ReadonlySet<number>> {
  const sets = new Map<string, Set<number>>();
  for (const { topic, partitions } of topics) addToSet(sets, topic, partitions);
  return sets;
}
