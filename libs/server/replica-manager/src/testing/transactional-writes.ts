import { NO_EPOCH, offset, producerId } from '@milena/model';
import { encodeBatch, encodeTransactionMarker, type TransactionOutcome } from '@milena/record-batch';
import { BrokerReplicas } from '../broker-replicas';
import type { Partition } from '../partition/partition';
import { TOPIC, type ClusterFixture } from './cluster-fixture';

const PRODUCER = { producerId: producerId(7), producerEpoch: 0 };

/** Returns a broker's replica of the fixture's partition, or of partition 0 of another topic. */
export function replicaOn(fixture: ClusterFixture, brokerId: number, topicId = TOPIC.id): Partition {
  const { replicaManager } = fixture.broker(brokerId).server.context;
  const replica = replicaManager instanceof BrokerReplicas ? replicaManager.hosted.byId(topicId, 0) : undefined;
  if (replica === undefined) throw new Error(`broker ${brokerId} has no replica`);
  return replica;
}

/** Appends a transactional record on the leader, without a transaction coordinator, and lets it replicate. */
export function writeInTransaction(fixture: ClusterFixture, key: string, baseSequence: number): Promise<void> {
  const batch = encodeBatch({
    ...PRODUCER,
    baseOffset: offset(0),
    partitionLeaderEpoch: NO_EPOCH,
    timestamp: fixture.time.clock.wallMs(),
    isTransactional: true,
    baseSequence,
    records: [{ key: Buffer.from(key), value: Buffer.from(key) }],
  });
  return append(fixture, batch);
}

/** Appends the marker that ends the transaction of `writeInTransaction`, and lets it replicate. */
export function endTransaction(fixture: ClusterFixture, outcome: TransactionOutcome): Promise<void> {
  const timestamp = fixture.time.clock.wallMs();
  return append(fixture, encodeTransactionMarker({ ...PRODUCER, outcome, coordinatorEpoch: 0, timestamp }));
}

function append(fixture: ClusterFixture, batch: Buffer): Promise<void> {
  const appended = replicaOn(fixture, fixture.partition.leader).asLeader.append(batch);
  if (!appended.ok) throw new Error(appended.error.message);
  return fixture.time.advance(1000);
}
