import type { Plain } from '@milena/cluster-protocol';
import type { BrokerContext } from '@milena/kafka-apis';
import { isReadOnlyMirrorName } from '@milena/metadata';
import {
  errorInfo,
  failure,
  NO_OFFSET,
  producerId,
  success,
  topicPartitionName,
  type Result,
  type TopicPartition,
} from '@milena/model';
import { sleep } from '@milena/platform';
import type {
  ListOpenTransactionsRequest,
  ListOpenTransactionsResponse,
  ListProducersRequest,
  ListProducersResponse,
  PartitionProducer,
} from '@milena/proto/broker/transaction_admin';
import { describeProducer } from '@milena/replication';

/** Shorter than the timeout of the gateway's call, so that the gateway gets the broker's error. */
const MARKER_TIMEOUT_MS = 2_500;
/** Number of partitions that are searched between two yields to the event loop. */
const SLICE_PARTITIONS = 1_000;

type Replicas = Pick<BrokerContext['replicaManager'], 'producers'>;

export function listProducers(
  replicas: Replicas,
  { after, limit, transactionStartOffset: start, ...topicPartition }: Plain<ListProducersRequest>,
): Result<Plain<ListProducersResponse>> {
  const all = producersOf(replicas, topicPartition);
  if (!all.ok) return all;
  const wanted = all.value.filter(
    (each) => each.producerId > after && (start === undefined || each.transactionStartOffset === start),
  );
  return success({ producers: wanted.sort((left, right) => left.producerId - right.producerId).slice(0, limit) });
}

export async function listOpenTransactions(
  { replicaManager, replicaLogs, config, platform, image }: BrokerContext,
  { topic, limit, minIdleMs = config.server.number('transaction.max.timeout.ms') }: Plain<ListOpenTransactionsRequest>,
): Promise<Result<Plain<ListOpenTransactionsResponse>>> {
  // Clients choose timestamps, so 0 must also find a transaction whose records are in the future.
  const newestMs = minIdleMs === 0 ? Infinity : platform.clock.wallMs() - minIdleMs;
  const led = replicaLogs
    .list(undefined, Infinity)
    .filter(({ isLeader, topicPartition }) => isLeader && (topic === '' || topicPartition.topic === topic))
    // The transactions of a mirror belong to the coordinators of its source, and are old while it catches up.
    .filter(({ topicPartition }) => !isReadOnlyMirrorName(image(), topicPartition.topic));
  const open: Plain<PartitionProducer>[] = [];
  for (const [index, { topicPartition }] of led.entries()) {
    if ((index + 1) % SLICE_PARTITIONS === 0) await sleep(platform.timers, 0);
    const producers = producersOf(replicaManager, topicPartition);
    for (const each of producers.ok ? producers.value : [])
      if (each.transactionStartOffset !== NO_OFFSET && each.lastTimestamp <= newestMs) open.push(each);
  }
  return success({ producers: open.sort((left, right) => left.lastTimestamp - right.lastTimestamp).slice(0, limit) });
}

/**
 * Aborts the open transaction of `expected`, unless the producer has written since the gateway saw that state: its new
 * records may belong to a transaction that the coordinator will commit. The check and the append are one synchronous
 * step.
 */
export async function abortTransaction(
  broker: {
    readonly replicaManager: Replicas;
    readonly transactions: Pick<BrokerContext['transactions'], 'writeEnds'>;
  },
  expected: Plain<PartitionProducer>,
): Promise<Result<object>> {
  const producers = producersOf(broker.replicaManager, expected);
  if (!producers.ok) return producers;
  const fields = ['producerId', 'producerEpoch', 'lastSequence', 'transactionStartOffset'] as const;
  const current = producers.value.find((each) => fields.every((field) => each[field] === expected[field]));
  const subject = `the transaction of producer ${expected.producerId} in ${topicPartitionName(expected)}`;
  if (current === undefined)
    return failure('CONCURRENT_TRANSACTIONS', `${subject} changed while it was checked; nothing was aborted`);
  const marker = {
    producerId: producerId(current.producerId),
    producerEpoch: current.producerEpoch,
    // The last known epoch does not fence the producer's coordinator. Kafka's tool also replaces -1 with 0.
    coordinatorEpoch: Math.max(0, current.coordinatorEpoch),
    outcome: 'abort',
    endsEpoch: false,
    decision: 0,
    partitions: [{ topic: current.topic, partitions: [current.partition] }],
  } as const;
  const [error = 'UNKNOWN_SERVER_ERROR'] = await broker.transactions.writeEnds([marker], MARKER_TIMEOUT_MS);
  return error === 'NONE' ? success({}) : failure(error, `failed to abort ${subject}: ${errorInfo(error).text}`);
}

function producersOf(replicas: Replicas, { topic, partition }: TopicPartition): Result<Plain<PartitionProducer>[]> {
  const entries = replicas.producers({ topic, partition });
  if (!entries.ok) return entries;
  return success(
    entries.value.map(describeProducer).map(({ currentTxnStartOffset, lastTimestamp, ...producer }) => ({
      topic,
      partition,
      ...producer,
      // Clients choose timestamps, and 2^63 - 1 as a number is rounded up to a value that int64 does not have.
      lastTimestamp: Math.max(-1, Math.min(lastTimestamp, Number.MAX_SAFE_INTEGER)),
      transactionStartOffset: currentTxnStartOffset,
    })),
  );
}
