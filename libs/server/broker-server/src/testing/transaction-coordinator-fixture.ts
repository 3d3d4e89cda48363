import { materializeBytes } from '@milena/bytes';
import { committing, GroupCoordinatorFixture } from '@milena/group-coordinator/testing';
import { TRANSACTION_TOPIC } from '@milena/metadata';
import { NO_EPOCH, offset, timestampMs, type ProducerIdentity } from '@milena/model';
import { batchesOf, encodeBatch } from '@milena/record-batch';
import type { AppendOutcome, FetchOutcome } from '@milena/replica-manager';
import { TOPIC, valuesOf, type ClusterFixtureOptions } from '@milena/replica-manager/testing';
import type { InitProducerResponse } from '@milena/transactions';
import type { BrokerServer } from '../broker-server';
import { createBrokerServer } from './broker-fixture';

const PARTITION = { topic: TOPIC.name, partition: 0 };
/** The transactional id that the fixture uses. */
export const ID = 'orders';

/** Test fixture for transactions: brokers with one topic and a single transaction coordinator. */
export class TransactionCoordinatorFixture extends GroupCoordinatorFixture<BrokerServer> {
  constructor({ config = {}, ...options }: ClusterFixtureOptions = {}) {
    super(createBrokerServer, { ...options, config: { 'transaction.state.log.num.partitions': '1', ...config } });
  }

  /** Starts brokers, creates the topic with the first broker as leader, and waits for the coordinators. */
  async startTransactions(...ids: readonly number[]): Promise<void> {
    await this.startGroups(...ids);
    this.createTopic(ids);
    await this.time.resolve(this.transactions(ids[0] ?? 1).locate(ID), 60_000);
    await this.time.advance(1_000);
  }

  transactions(id: number) {
    return this.broker(id).server.context.transactions;
  }

  /** Id of the broker that is the transaction coordinator. */
  get transactionCoordinatorId(): number {
    return this.log.image.topicByName(TRANSACTION_TOPIC)?.partition(0)?.leader ?? -1;
  }

  /** Calls InitProducerId, retrying until it succeeds. */
  async initialize(): Promise<InitProducerResponse> {
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const coordinator = this.transactions(this.transactionCoordinatorId);
      const request = { transactionalId: ID, timeoutMs: 60_000 };
      const response = await this.time.resolve(coordinator.initProducerId(request), 60_000);
      if (response.error === 'NONE') return response;
      await this.time.advance(20);
    }
    throw new Error('the producer was not initialized');
  }

  /** Produces a value in a transaction, by default with transaction protocol v2 (KIP-890). Returns the outcome. */
  async write(
    id: number,
    value: string,
    producer: ProducerIdentity & { readonly sequence?: number; readonly addsPartitions?: boolean },
  ): Promise<AppendOutcome> {
    const { producerId, producerEpoch, sequence = 0, addsPartitions = true } = producer;
    const batches = encodeBatch({
      baseOffset: offset(0),
      partitionLeaderEpoch: NO_EPOCH,
      timestamp: timestampMs(this.time.clock.wallMs()),
      records: [{ key: null, value: Buffer.from(value) }],
      isTransactional: true,
      producerId,
      producerEpoch,
      baseSequence: sequence,
    });
    const entries = [{ topicPartition: PARTITION, batches }];
    const transaction = { transactionalId: ID, addsPartitions };
    const response = new Promise<AppendOutcome | undefined>((resolve) => {
      const request = { acks: -1, timeoutMs: 30_000, entries, transaction } as const;
      this.broker(id).server.context.replicaManager.append({ onWaiting() {}, onWork() {}, ...request }, ([outcome]) =>
        resolve(outcome),
      );
    });
    const outcome = await this.time.resolve(response, 60_000);
    if (outcome === undefined) throw new Error('no outcome');
    return outcome;
  }

  /** Commits or aborts the transaction. The response has the producer's next id and epoch. */
  end(producer: ProducerIdentity, outcome: 'commit' | 'abort') {
    const { producerId, producerEpoch } = producer;
    const request = { transactionalId: ID, producerId, producerEpoch, outcome, version: 2 };
    return this.time.resolve(this.transactions(this.transactionCoordinatorId).endTransaction(request), 60_000);
  }

  /** Commits an offset for partition 0 within the transaction and returns the error code. */
  async commitInTransaction(at: number, { producerId, producerEpoch }: ProducerIdentity): Promise<string> {
    const transaction = { producerId, producerEpoch };
    const admitted = this.groups(this.coordinatorId).commitTransactionOffsets(
      { ...committing({ groupId: 'g', offset: at }), transaction },
      ({ topic, partition }) =>
        this.transactions(this.coordinatorId).admit({
          transactionalId: ID,
          ...transaction,
          verifyOnly: false,
          partitions: [{ topic, partitions: [partition] }],
        }),
    );
    const { topics } = await this.time.resolve(admitted, 60_000);
    return topics[0]?.partitions[0]?.error ?? 'no response';
  }

  /** Fetches with `read_committed` without waiting. `outcome` is undefined until the broker responds. */
  readCommitted(id: number, maxWaitMs = 0): { outcome: FetchOutcome | undefined } {
    const response: { outcome: FetchOutcome | undefined } = { outcome: undefined };
    const entry = {
      topicPartition: PARTITION,
      fetchOffset: offset(0),
      currentLeaderEpoch: NO_EPOCH,
      lastFetchedEpoch: NO_EPOCH,
      maxBytes: 1 << 20,
    };
    this.broker(id).server.context.replicaManager.fetch(
      { maxWaitMs, minBytes: 1, maxBytes: 1 << 20, isolation: 'committed', entries: [entry], onResumed: undefined },
      ([outcome]) => (response.outcome = outcome),
    );
    return response;
  }

  /** Returns the values that a `read_committed` consumer would deliver. */
  async committedValues(id: number): Promise<readonly string[]> {
    const outcome = await this.fetched(id, 0, { isCommitted: true });
    const records = materializeBytes(outcome.records);
    const aborted = [...outcome.abortedTransactions];
    return [...batchesOf(records)].flatMap(({ header, bytes }) => {
      const begins = aborted.some(
        (each) => each.producerId === header.producerId && each.firstOffset <= header.baseOffset,
      );
      if (header.isControl) {
        const ended = aborted.findIndex((each) => each.producerId === header.producerId);
        if (begins) aborted.splice(ended, 1);
        return [];
      }
      return begins ? [] : valuesOf(bytes);
    });
  }
}
