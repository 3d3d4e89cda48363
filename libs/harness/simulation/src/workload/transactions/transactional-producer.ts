import type { ChoiceStream } from '../../choices/choice-stream';
import { retryTransactional } from './retry-transactional';
import type { TransactionHistory } from './transaction-history';
import {
  TransactionRequests,
  type Attempt,
  type Identity,
  type TransactionRequestsOptions,
} from './transaction-requests';
import { TransactionalOffsets } from './transactional-offsets';
import { sendZombieRequests, type Zombie } from './zombie-producer';

/** Options of `TransactionalProducer`. */
export interface TransactionalProducerOptions extends TransactionRequestsOptions {
  readonly history: TransactionHistory;
}

/**
 * One transaction with a record for each partition. With `given up`, a new producer takes over the transactional id.
 */
interface TransactAction {
  readonly do: 'transact';
  readonly ends: 'commit' | 'abort' | 'given up';
  /** The transaction also commits an offset, and the producer fetches the group's offset before and after the end. */
  readonly withOffset?: boolean;
  /** The first partition gets a second batch, so that a fetch can begin inside the transaction. */
  readonly withSecondBatch?: boolean;
  /** With `withOffset`: the transaction stays open until its offset is in a closed segment and the log cleaner has run. */
  readonly isSlow?: boolean;
}

/** Longer than `segment.ms` of `__consumer_offsets`, so that the next append rolls the segment. */
const ROLL_MS = 1_100;
/** Longer than `log.cleaner.backoff.ms`. */
const CLEANER_MS = 600;

/**
 * Writes to several partitions in transactions, one after the other, until stopped. With `transaction.version` 1 the producer
 * bumps its epoch after every transaction (KIP-360): within one epoch Kafka, too, lets a delayed request into the next
 * transaction (KAFKA-17754).
 */
export class TransactionalProducer {
  readonly #stream: ChoiceStream<TransactAction>;
  readonly #requests: TransactionRequests;
  readonly #offsets: TransactionalOffsets;
  #identity: Identity | undefined;
  /** The fenced producer that sends its requests once more while the next transaction is open. */
  #zombie: Zombie | undefined;
  #count = 0;

  constructor(private readonly options: TransactionalProducerOptions) {
    this.#stream = options.world.choices.stream(options.name);
    this.#requests = new TransactionRequests(options);
    this.#offsets = new TransactionalOffsets(options.world, options.name);
  }

  /** L1: after `stop`, resolves once one more transaction has committed. */
  async run(): Promise<void> {
    const { world, name } = this.options;
    const random = world.random.fork(`transactions of ${name}`);
    for (;;) {
      const action = await this.#stream.next(
        () => 5 + random.below(180),
        () => ({
          do: 'transact',
          ends: random.chance(0.7) ? 'commit' : random.chance(0.7) ? 'abort' : 'given up',
          withOffset: random.chance(0.3),
          withSecondBatch: random.chance(0.3),
        }),
      );
      const outcome = await this.#transact(action ?? { do: 'transact', ends: 'commit' });
      if (action === undefined && outcome === 'committed') return;
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** P21: aborts a transaction that was open during a compaction. The other transactions are too short to meet one. */
  async abortSlowTransaction(): Promise<void> {
    await this.#transact({ do: 'transact', ends: 'abort', withOffset: true, isSlow: true });
  }

  /** T7, T10: resolves once the group has no pending offset, and checks the offset that remains. */
  async conclude(): Promise<void> {
    while (!(await this.#fetchOffset(true))) await this.options.client.pause(30);
  }

  async #transact({
    ends,
    withOffset = false,
    withSecondBatch = false,
    isSlow = false,
  }: TransactAction): Promise<'committed' | 'aborted'> {
    const { partitions, history, name } = this.options;
    const identity = (this.#identity ??= await this.#initialize());
    const number = (this.#count += 1);
    const values = partitions.map((_, index) => `${name}:${number}/${index}`);
    const second = { value: `${name}:${number}/second`, sequence: 1 };
    const ended = history.begins(withSecondBatch ? [...values, second.value] : values);
    const isWritten =
      (await this.#write(identity, values)) &&
      (!withSecondBatch || (await this.#succeeds(this.#requests.produce(identity, partitions[0], second)))) &&
      (!withOffset || (await this.#sendOffset(identity, number))) &&
      (!isSlow || (await this.#awaitCompaction(identity, number)));
    await this.#wakeZombie();
    // Alternates, so that both kinds of OffsetFetch meet pending, committed and aborted offsets.
    if (withOffset) await this.#fetchOffset(number % 2 === 0);
    const isGivenUp = ends === 'given up' || !isWritten;
    const zombie = isWritten ? { identity, hasOffset: withOffset, nextSequence: withSecondBatch ? 2 : 1 } : undefined;
    const outcome = isGivenUp ? await this.#takeOver(zombie) : await this.#end(identity, ends);
    ended(outcome);
    this.#offsets.ended(outcome);
    if (withOffset) await this.#fetchOffset(true);
    return outcome;
  }

  /** Writes one value to each partition. Resolves to whether all are in the transaction. */
  async #write(identity: Identity, values: readonly string[]): Promise<boolean> {
    const { world, version, partitions } = this.options;
    const writes = partitions.map((partition, index) =>
      this.#requests.produce(identity, partition, { value: values[index] ?? '', sequence: 0 }),
    );
    if (version === 1) {
      // The first attempt of a record overtakes AddPartitionsToTxn: no marker would ever end that transaction (KIP-890).
      if (this.#count % 5 === 0 && (await writes[0]?.())?.error === 'NONE') {
        world.report('T7 no hanging transaction', `${values[0]} was written to a partition outside its transaction`);
      }
      if (!(await this.#succeeds(() => this.#requests.addPartitions(identity)))) return false;
    }
    return (await Promise.all(writes.map((write) => this.#succeeds(write)))).every(Boolean);
  }

  /** Adds an offset commit to the transaction. Resolves to whether that succeeded. */
  async #sendOffset(identity: Identity, offset: number): Promise<boolean> {
    const requests = this.#requests;
    if (this.options.version === 1 && !(await this.#succeeds(() => requests.addOffsets(identity)))) return false;
    const isSent = await this.#succeeds(() => requests.txnOffsetCommit(identity, offset));
    if (isSent) this.#offsets.pending(offset);
    return isSent;
  }

  /** Sends the offset again to roll its segment, and waits for the log cleaner. Resolves to whether the send succeeded. */
  async #awaitCompaction(identity: Identity, offset: number): Promise<boolean> {
    const { client } = this.options;
    await client.pause(ROLL_MS);
    const isSent = await this.#succeeds(() => this.#requests.txnOffsetCommit(identity, offset));
    await client.pause(CLEANER_MS);
    return isSent;
  }

  /** Sends OffsetFetch and checks the result. Resolves to whether the current coordinator returned an offset. */
  async #fetchOffset(requireStable: boolean): Promise<boolean> {
    const fetched = await this.#requests.offsetFetch(requireStable);
    if (fetched?.error !== 'NONE') return false;
    this.#offsets.fetched(fetched.offset, { isLatest: requireStable && fetched.isCurrent });
    return fetched.isCurrent;
  }

  /** The next producer of the transactional id aborts the open transaction, and the former one becomes a zombie. */
  async #takeOver(former: Zombie | undefined): Promise<'aborted'> {
    this.#identity = await this.#initialize();
    this.#zombie = former;
    if (this.#count % 2 === 0) await this.#wakeZombie();
    return 'aborted';
  }

  async #wakeZombie(): Promise<void> {
    const zombie = this.#zombie;
    this.#zombie = undefined;
    if (zombie !== undefined) await sendZombieRequests(this.options, this.#requests, zombie);
  }

  /** Ends the transaction, with retries. EndTxn is idempotent, so a retry has the same outcome. */
  async #end(identity: Identity, outcome: 'commit' | 'abort'): Promise<'committed' | 'aborted'> {
    const { error, next } = await this.#retry(() => this.#requests.endTxn(identity, outcome === 'commit'));
    if (error === 'NONE') {
      this.#identity = this.options.version === 1 ? await this.#bumpEpoch(identity) : next;
      return outcome === 'commit' ? 'committed' : 'aborted';
    }
    // The transaction timed out and was aborted. Had it been committed, the retry would have succeeded.
    this.#identity = undefined;
    return 'aborted';
  }

  /**
   * Bumps the epoch. Resolves to undefined if fenced, as on a retry at a new coordinator: the last epoch is not
   * persisted.
   */
  async #bumpEpoch(identity: Identity): Promise<Identity | undefined> {
    const { error, next } = await this.#retry(() => this.#requests.initProducerId(identity));
    return error === 'NONE' ? next : undefined;
  }

  async #initialize(): Promise<Identity> {
    const { error, next } = await this.#retry(() => this.#requests.initProducerId());
    if (error !== 'NONE') this.options.world.report('T6 producers take over', `${this.options.name}: ${error}`);
    return next;
  }

  async #succeeds(send: () => Promise<Attempt | undefined>): Promise<boolean> {
    return (await this.#retry(send)).error === 'NONE';
  }

  #retry<Outcome extends Attempt>(send: () => Promise<Outcome | undefined>): Promise<Outcome> {
    return retryTransactional(this.options.client, 25, send);
  }
}
