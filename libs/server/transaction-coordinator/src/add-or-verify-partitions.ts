import type { ErrorName } from '@milena/model';
import type { TransactionVerificationRequest } from '@milena/replica-manager';
import type { TransactionCoordinators } from './transaction-coordinators';

/**
 * Has the transaction coordinator add or verify partitions before their leader accepts a transaction's first records
 * (KIP-890).
 */
export async function addOrVerifyPartitions(
  transactions: Pick<TransactionCoordinators, 'admit'>,
  { partitions, addsPartitions, ...producer }: TransactionVerificationRequest,
): Promise<ErrorName> {
  const byTopic = new Map<string, number[]>();
  for (const { topic, partition } of partitions) {
    const indexes = byTopic.get(topic) ?? [];
    indexes.push(partition);
    byTopic.set(topic, indexes);
  }
  const topics = [...byTopic].map(([topic, indexes]) => ({ topic, partitions: indexes }));
  return transactions.admit({ ...producer, verifyOnly: !addsPartitions, partitions: topics });
}
