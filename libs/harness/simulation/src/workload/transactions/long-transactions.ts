import type { ErrorName } from '@milena/model';
import type { ChoiceStream } from '../../choices/choice-stream';
import {
  TransactionRequests,
  type Attempt,
  type Identity,
  type TransactionRequestsOptions,
} from './transaction-requests';

/** A transaction that writes `rounds` batches to each partition, `pauseMs` apart. */
interface TransactAction {
  readonly do: 'transact';
  readonly commits: boolean;
  readonly rounds: number;
  readonly pauseMs: number;
}

/** Options of `LongTransactions`. */
export interface LongTransactionsOptions extends TransactionRequestsOptions {
  /** Called with the first value of each transaction whose commit was acknowledged. */
  readonly onCommitted?: (value: string) => void;
}

/** Errors after which the producer takes a new epoch, which aborts its transaction. */
const FATAL: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'PRODUCER_FENCED',
  'TRANSACTION_ABORTABLE',
  'UNKNOWN_PRODUCER_ID',
]);

/**
 * Commits and aborts transactions that span segments. It checks nothing, because its records may be lost in an unclean
 * election: the checkers take the outcomes from the markers in the logs.
 */
export class LongTransactions {
  readonly #stream: ChoiceStream<TransactAction>;
  readonly #requests: TransactionRequests;
  #identity: Identity | undefined;
  #count = 0;

  constructor(private readonly options: LongTransactionsOptions) {
    this.#stream = options.world.choices.stream(options.name);
    this.#requests = new TransactionRequests(options);
  }

  /** Has the coordinator assign the producer id now, instead of before the first transaction. */
  async initialize(): Promise<void> {
    this.#identity = (await this.#retry(() => this.#requests.initProducerId())).next;
  }

  /** Resolves after `stop`, when the last transaction has ended. */
  async run(): Promise<void> {
    const random = this.options.world.random.fork(`transactions of ${this.options.name}`);
    for (;;) {
      const action = await this.#stream.next(
        () => 5 + random.below(400),
        () => ({
          do: 'transact',
          commits: random.chance(0.5),
          rounds: 1 + random.below(3),
          pauseMs: random.below(300),
        }),
      );
      if (action === undefined) return;
      await this.transact(action);
    }
  }

  stop(): void {
    this.#stream.end();
  }

  /** Runs one transaction. Calls must not overlap, also with those of `run`. */
  async transact({ commits, rounds, pauseMs }: Omit<TransactAction, 'do'>): Promise<void> {
    const { client, partitions, name } = this.options;
    const requests = this.#requests;
    const identity = this.#identity ?? (await this.#retry(() => requests.initProducerId())).next;
    this.#identity = undefined;
    const firstValue = `${name}:${this.#count + 1}`;
    for (let sequence = 0; sequence < rounds; sequence += 1) {
      const record = { value: `${name}:${(this.#count += 1)}`, sequence };
      const writes = partitions.map((partition) => this.#retry(requests.produce(identity, partition, record)));
      if ((await Promise.all(writes)).some(({ error }) => error !== 'NONE')) return;
      await client.pause(pauseMs);
    }
    const { error, next } = await this.#retry(() => requests.endTxn(identity, commits));
    if (error !== 'NONE') return;
    this.#identity = next;
    if (commits) this.options.onCommitted?.(firstValue);
  }

  async #retry<Outcome extends Attempt>(send: () => Promise<Outcome | undefined>): Promise<Outcome> {
    for (;;) {
      const outcome = await send();
      if (outcome !== undefined && (outcome.error === 'NONE' || FATAL.has(outcome.error))) return outcome;
      await this.options.client.pause(60);
    }
  }
}
