import type { PartitionLog } from '@milena/log-store';
import { NO_OFFSET, type ErrorName, type ProducerId } from '@milena/model';
import type { ProducerEntry } from '@milena/replication';

/**
 * Prevents hanging transactions (KIP-890). A transaction's first records may be appended only after its coordinator has
 * verified the partition, and only if the producer's state in the log has not changed since the verification began: a
 * marker in between would mean that the transaction has ended.
 */
export class TransactionGuard {
  #before: ProducerEntry | undefined;

  constructor(
    /** The partition rather than its log, because a move to another log directory replaces the log. */
    private readonly partition: { readonly log: Pick<PartitionLog, 'producer'> },
    private readonly producer: { readonly producerId: ProducerId; readonly producerEpoch: number },
  ) {
    this.#before = this.#now;
  }

  /** Whether the transaction already has records in this partition, so that no verification is needed. */
  get isOpen(): boolean {
    const entry = this.#now;
    return entry?.epoch === this.producer.producerEpoch && entry.currentTxnFirstOffset !== NO_OFFSET;
  }

  /**
   * Whether the producer may append now, assuming that the coordinator verified a transaction that was not yet open.
   */
  get admits(): boolean {
    return this.isOpen || this.#now === this.#before;
  }

  /** Records the producer's current state. Call before each verification request. */
  renew(): void {
    this.#before = this.#now;
  }

  /** Whether the log has no state for the producer, so that it may accept any sequence number. */
  get isUnknown(): boolean {
    return this.#now === undefined;
  }

  get #now(): ProducerEntry | undefined {
    return this.partition.log.producer(this.producer.producerId);
  }
}

/** Maximum number of verification attempts when the producer's state keeps changing during verification. */
const ATTEMPTS = 5;

/**
 * Verifies partitions with the transaction coordinator and returns NONE on success. Retries if the producer's state
 * changed during the request, for example because the marker of its previous transaction arrived.
 */
export async function verifyWithCoordinator(
  guards: readonly TransactionGuard[],
  send: () => Promise<ErrorName>,
): Promise<ErrorName> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt += 1) {
    for (const guard of guards) guard.renew();
    const error = await send();
    if (error !== 'NONE' || guards.every((guard) => guard.admits)) return error;
  }
  return 'INVALID_TXN_STATE';
}
