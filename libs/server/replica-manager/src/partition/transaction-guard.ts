import type { PartitionLog } from '@milena/log-store';
import { NO_OFFSET, type ErrorName, type ProducerId } from '@milena/model';
import type { ProducerEntry } from '@milena/replication';

/**
 * Keeps a producer from opening a transaction that nobody will end (KIP-890). The first records of a transaction may be written
 * only after its coordinator was asked, and only if nothing of the producer came in between: a marker would mean that the
 * transaction is over.
 */
export class TransactionGuard {
  #before: ProducerEntry | undefined;

  constructor(
    /** Its log is another one once it was moved to another directory. */
    private readonly partition: { readonly log: Pick<PartitionLog, 'producer'> },
    private readonly producer: { readonly producerId: ProducerId; readonly producerEpoch: number },
  ) {
    this.#before = this.#now;
  }

  /** The transaction has records here, so that its coordinator knows of this partition. */
  get isOpen(): boolean {
    const entry = this.#now;
    return entry?.epoch === this.producer.producerEpoch && entry.currentTxnFirstOffset !== NO_OFFSET;
  }

  /** Whether the producer may write now, its coordinator having agreed if the transaction was not open. */
  get admits(): boolean {
    return this.isOpen || this.#now === this.#before;
  }

  /** The coordinator is about to be asked. */
  renew(): void {
    this.#before = this.#now;
  }

  /** Whether the log knows nothing of the producer, so that any sequence number could be the next. */
  get isUnknown(): boolean {
    return this.#now === undefined;
  }

  get #now(): ProducerEntry | undefined {
    return this.partition.log.producer(this.producer.producerId);
  }
}

/** How often a coordinator is asked whose answer was overtaken. */
const ATTEMPTS = 5;

/**
 * Has the coordinator agree to what the producer begins in some partitions; NONE when it has. An answer that was overtaken by
 * something of the producer, as by the marker of its transaction before, is asked for again.
 */
export async function agreed(guards: readonly TransactionGuard[], ask: () => Promise<ErrorName>): Promise<ErrorName> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    for (const guard of guards) guard.renew();
    const error = await ask();
    if (error !== 'NONE' || guards.every((guard) => guard.admits)) return error;
  }
  return 'INVALID_TXN_STATE';
}
