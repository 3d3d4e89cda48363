import { describeProducers, writeTxnMarkers } from '@milena/kafka-protocol';
import { errorCode, type Endpoint, type TopicPartition } from '@milena/model';
import type { KafkaClient } from '../../clients/kafka-client';

/**
 * Aborts the transactions that are open in a replica, by default the leader, as `kafka-transactions.sh` does (KIP-664).
 * Resolves when that replica has none, or its broker does not host the partition.
 */
export async function abortOpenTransactions(
  client: KafkaClient,
  { topic, partition }: TopicPartition,
  replica?: Endpoint,
): Promise<void> {
  const topics = [{ name: topic, partitionIndexes: [partition] }];
  for (; ; await client.pause(50)) {
    await client.refresh([topic]);
    const leader = client.leader(topic, partition);
    const found =
      leader && (await client.call(replica ?? leader, describeProducers, 0, { topics }))?.topics[0]?.partitions[0];
    if (replica !== undefined && found?.errorCode === errorCode('NOT_LEADER_OR_FOLLOWER')) return;
    if (leader === undefined || found?.errorCode !== 0) continue;
    const open = found.activeProducers.filter(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0);
    if (open.length === 0) return;
    const markers = open.map(({ producerId, producerEpoch, coordinatorEpoch }) => ({
      producerId: BigInt(producerId),
      producerEpoch,
      coordinatorEpoch: Math.max(0, coordinatorEpoch),
      transactionResult: false,
      topics,
    }));
    await client.call(leader, writeTxnMarkers, 1, { markers });
  }
}
