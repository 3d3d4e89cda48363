import type { ErrorName } from '@milena/model';
import type { TransactionBeginning } from '@milena/replica-manager';
import type { TransactionCoordinators } from './transaction-coordinators';

/**
 * Has the transaction coordinator add or verify partitions before their leader accepts a transaction's first records
 * (KIP-890).
 */
export async function askCoordinator(
  transactions: Pick<TransactionCoordinators, 'admit'>,
  { partitions, addsPartitions, ...producer }: TransactionBeginning,
): Promise<ErrorName> {
  const byTopic = new Map<string, number[]>();
  for (const { topic, partition } of partitions) {
    if (byTopic.get(topic)?.push(partition) === undefined) byTopic.set(topic, [partition]);
  }
  const topics = [...byTopic].map(([topic, indexes]) => ({ topic, partitions: indexes }));
  return transactions.admit({ ...producer, verifyOnly: !addsPartitions, partitions: topics });
}
