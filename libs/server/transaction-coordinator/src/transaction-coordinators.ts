import { BrokerPeers, type ProducerIds } from '@milena/broker-lifecycle';
import { addPartitionsRpc, type AddTransactionPartitions, type TxnMarkerEntry } from '@milena/cluster-protocol';
import {
  CoordinatorPartitions,
  CoordinatorTopic,
  decodeEntries,
  type CoordinatorLocation,
  type CoordinatorTopicOptions,
} from '@milena/coordinator-runtime';
import { TRANSACTION_TOPIC } from '@milena/metadata';
import {
  failure,
  groupWriteError,
  NO_EPOCH,
  NO_PRODUCER_ID,
  success,
  type ErrorName,
  type Result,
} from '@milena/model';
import { BackgroundTask, sleep, type Connector } from '@milena/platform';
import type { BrokerModule, BrokerReplicas, PartitionObserver } from '@milena/replica-manager';
import {
  addPartitions,
  decodeTransactionRecord,
  endTransaction,
  initProducerId,
  TransactionsImage,
  verifyPartitions,
  type EndTransactionRequest,
  type EndTransactionResponse,
  type InitProducerRequest,
  type InitProducerResponse,
  type Transaction,
} from '@milena/transactions';
import { ActiveTransactions, type Decide, type TransactionParts } from './active-transactions';
import { MarkerWriter } from './marker-writer';
import { registerTransactionMetrics } from './transaction-metrics';
import { writeTransactionEnds, type OffsetsMarkerWriter } from './write-transaction-ends';
import { WrittenDecisions } from './written-decisions';

/** Timeout for a request to a transaction coordinator on another broker. */
const REQUEST_TIMEOUT_MS = 3_000;

/** A transactional id and its state. */
export interface NamedTransaction {
  readonly transactionalId: string;
  readonly transaction: Transaction;
}

/** The transactional ids of all `__transaction_state` partitions that this broker leads. */
export interface ListedTransactions {
  /** COORDINATOR_LOAD_IN_PROGRESS if the list is incomplete because a partition is still loading. */
  readonly error: ErrorName;
  readonly transactions: readonly NamedTransaction[];
}

/** The dependencies of a broker's transaction coordinators. */
export interface TransactionCoordinatorsOptions extends CoordinatorTopicOptions {
  readonly connector: Connector;
  /** The broker's log directory. The coordinator store has its own subdirectory in it. */
  readonly logDirectoryPath: string;
  /** Resolved lazily, when this broker first leads a partition. */
  readonly replicas: () => Pick<BrokerReplicas, 'appendForBroker' | 'writeMarkers'>;
  readonly groups: OffsetsMarkerWriter;
  readonly producerIds: ProducerIds;
}

/**
 * A broker's transaction coordinators, as API handlers use them: one per `__transaction_state` partition that it leads.
 * If this broker cannot serve a request, the error is COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR or
 * COORDINATOR_LOAD_IN_PROGRESS. A response that reflects a change is sent only after the change is committed with
 * acks=all.
 */
export class TransactionCoordinators implements BrokerModule {
  readonly closesAfterReplicas = true;
  readonly #topic: CoordinatorTopic;
  readonly #partitions: CoordinatorPartitions<TransactionsImage, ActiveTransactions>;
  readonly #peers: BrokerPeers;
  readonly #written = new WrittenDecisions();
  readonly #cleanups: BackgroundTask[] = [];
  #isStopped = false;

  constructor(private readonly options: TransactionCoordinatorsOptions) {
    const { platform, config, logDirectoryPath } = options;
    this.#peers = new BrokerPeers(options, 'transactions');
    const minIsr = String(config.server.number('transaction.state.log.min.isr'));
    this.#topic = new CoordinatorTopic(options, {
      name: TRANSACTION_TOPIC,
      keys: 'transaction.state.log',
      minIsrKey: 'transaction.state.log.min.isr',
      cleanupPolicy: 'compact',
      configs: [
        { name: 'compression.type', value: 'uncompressed' },
        { name: 'min.insync.replicas', value: minIsr },
        { name: 'unclean.leader.election.enable', value: 'false' },
      ],
    });
    const parts = this.#createParts();
    this.#partitions = new CoordinatorPartitions(
      {
        platform,
        topic: TRANSACTION_TOPIC,
        what: 'transactional ids',
        emptyImage: TransactionsImage.empty,
        replay: (image, entries) => {
          const records = entries.filter((entry) => 'key' in entry);
          return image.replay(decodeEntries(records, decodeTransactionRecord, platform.logger));
        },
        supersedingKey: undefined,
        createCoordinator: (partition, image) => new ActiveTransactions(parts, partition, image),
      },
      `${logDirectoryPath}/.transaction-state`,
    );
  }

  #createParts(): TransactionParts {
    const { platform, config, replicas, producerIds, image } = this.options;
    const markers = new MarkerWriter({
      timers: platform.timers,
      logger: platform.logger,
      nodeId: config.nodeId,
      image,
      peers: this.#peers,
      writeHere: (ends, timeoutMs) => this.writeEnds(ends, timeoutMs),
    });
    return {
      platform,
      expirationMs: config.server.number('transactional.id.expiration.ms'),
      append: (partition, leaderEpoch, batches) => replicas().appendForBroker(partition, { leaderEpoch, batches }),
      newProducerId: () => producerIds.next(),
      finish: (decided, isOver) => markers.finish(decided, () => isOver() || this.#isStopped),
      countCompleted: registerTransactionMetrics(platform, () =>
        Array.from(this.#partitions.active(), ({ committed }) => committed),
      ),
    };
  }

  get observer(): PartitionObserver {
    return this.#partitions;
  }

  start(): void {
    this.#partitions.start();
    const { server } = this.options.config;
    const timeouts = server.number('transaction.abort.timed.out.transaction.cleanup.interval.ms');
    const expiry = server.number('transaction.remove.expired.transaction.cleanup.interval.ms');
    this.#repeat('transaction-timeout', timeouts, (coordinator) => coordinator.abortTimedOut());
    this.#repeat('transactional-id-expiration', expiry, (coordinator) => coordinator.expireTransactionalIds());
  }

  #repeat(name: string, intervalMs: number, cleanUp: (coordinator: ActiveTransactions) => void): void {
    const run = (): void => {
      for (const coordinator of this.#partitions.active()) cleanUp(coordinator);
    };
    const task = new BackgroundTask(this.options.platform, { name, intervalMs, run });
    this.#cleanups.push(task);
    task.trigger(intervalMs);
  }

  /** After the first metadata, deletes the stored state of the partitions that have no replica on this broker. */
  apply(): void {
    this.#partitions.deleteStrayState();
  }

  /** Stops the coordinators. Resolves when the store is closed. */
  async close(): Promise<void> {
    this.#isStopped = true;
    for (const cleanup of this.#cleanups) cleanup.close();
    this.#peers.close();
    await this.#partitions.stop();
  }

  /** Finds the coordinator of a transactional id. Creates `__transaction_state` if needed. */
  locate(transactionalId: string): Promise<Result<CoordinatorLocation>> {
    return this.#topic.locate(transactionalId);
  }

  async initProducerId(request: InitProducerRequest): Promise<InitProducerResponse> {
    const decided = await this.#decide(request.transactionalId, 'producer initialization', (image, moment) =>
      initProducerId(image, request, moment),
    );
    return decided.ok ? decided.value : errorResponse(decided.error.code);
  }

  async addPartitions(request: AddTransactionPartitions): Promise<ErrorName> {
    if (!this.#knows(request)) return 'COORDINATOR_LOAD_IN_PROGRESS';
    const decided = await this.#decide(request.transactionalId, 'partitions of a transaction', (image, { wallMs }) =>
      request.verifyOnly
        ? { records: [], response: verifyPartitions(image, request) }
        : addPartitions(image, request, wallMs),
    );
    return decided.ok ? decided.value : decided.error.code;
  }

  /**
   * Whether this broker's metadata has all the partitions. It would mistake an unknown one for deleted and never write
   * its marker.
   */
  #knows({ partitions }: AddTransactionPartitions): boolean {
    const image = this.options.image();
    return partitions.every(({ topic, partitions: indexes }) => {
      const state = image.topicByName(topic);
      return indexes.every((index) => state?.partition(index) !== undefined);
    });
  }

  async endTransaction(request: EndTransactionRequest): Promise<EndTransactionResponse> {
    const decided = await this.#decide(request.transactionalId, `transaction ${request.outcome}`, (image, moment) =>
      endTransaction(image, request, moment),
    );
    return decided.ok ? decided.value : errorResponse(decided.error.code);
  }

  /**
   * Returns the committed state of a transactional id. Fails with TRANSACTIONAL_ID_NOT_FOUND if it is unknown or
   * expired.
   */
  describe(transactionalId: string): Result<Transaction> {
    const coordinator = this.#coordinator(transactionalId);
    if (typeof coordinator === 'string')
      return failure(coordinator, 'This broker is not the active coordinator for the transactional id.');
    const transaction = coordinator.committed.find(transactionalId);
    if (transaction !== undefined) return success(transaction);
    return failure('TRANSACTIONAL_ID_NOT_FOUND', `Transactional id '${transactionalId}' not found.`);
  }

  /** Whether this broker is the active coordinator of a partition of `__transaction_state`, so that `list` covers it. */
  hasLoaded(partition: number): boolean {
    return typeof this.#partitions.coordinator(partition) !== 'string';
  }

  list(): ListedTransactions {
    const all = [...this.#partitions.active()].flatMap(({ committed }) => [...committed.entries()]);
    return {
      error: this.#partitions.isLoading ? 'COORDINATOR_LOAD_IN_PROGRESS' : 'NONE',
      transactions: all.map(([transactionalId, transaction]) => ({ transactionalId, transaction })),
    };
  }

  /**
   * Has the transaction coordinator, on any broker, add partitions to a transaction or verify them. An add is retried
   * briefly while the producer's previous transaction is completing.
   */
  async admit(request: AddTransactionPartitions): Promise<ErrorName> {
    const { config, platform } = this.options;
    const { clock, timers } = platform;
    const backoffMs = Math.max(1, config.server.number('add.partitions.to.txn.retry.backoff.ms'));
    const untilMs = clock.monotonicMs() + config.server.number('add.partitions.to.txn.retry.backoff.max.ms');
    for (;;) {
      const error = await this.#sendToCoordinator(request);
      const mayRetry = !request.verifyOnly && clock.monotonicMs() + backoffMs <= untilMs;
      if (error !== 'CONCURRENT_TRANSACTIONS' || !mayRetry) return error;
      await sleep(timers, backoffMs);
    }
  }

  async #sendToCoordinator(request: AddTransactionPartitions): Promise<ErrorName> {
    const located = await this.#topic.locate(request.transactionalId);
    if (!located.ok) return located.error.code;
    const { nodeId } = located.value;
    if (nodeId === this.options.config.nodeId) return this.addPartitions(request);
    const responded = await this.#peers.call(nodeId, addPartitionsRpc, request, { timeoutMs: REQUEST_TIMEOUT_MS });
    return responded.ok ? responded.value : responded.error.code;
  }

  /** Writes markers to partitions that this broker leads. Returns one error code per partition, in request order. */
  writeEnds(ends: readonly TxnMarkerEntry[], timeoutMs: number): Promise<readonly ErrorName[]> {
    const { replicas, groups } = this.options;
    return writeTransactionEnds({ replicas: replicas(), groups, written: this.#written }, ends, timeoutMs);
  }

  async #decide<Response>(
    transactionalId: string,
    operation: string,
    decide: Decide<Response>,
  ): Promise<Result<Response>> {
    const coordinator = this.#coordinator(transactionalId);
    if (typeof coordinator === 'string')
      return failure(coordinator, 'This broker is not the active coordinator for the transactional id.');
    const decided = await coordinator.decide(operation, decide);
    return decided.ok ? decided : failure(groupWriteError(decided.error.code), decided.error.message);
  }

  #coordinator(transactionalId: string): ActiveTransactions | ErrorName {
    if (!this.#topic.exists) return 'COORDINATOR_NOT_AVAILABLE';
    return this.#partitions.coordinator(this.#topic.partitionFor(transactionalId));
  }
}

function errorResponse(error: ErrorName) {
  return { error, producerId: NO_PRODUCER_ID, producerEpoch: NO_EPOCH };
}
