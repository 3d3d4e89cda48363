import { topicPartitionName } from '@milena/model';
import type { Write } from '../../checkers/backup/write-history';
import { retryTransactional } from '../transactions/retry-transactional';
import { TransactionRequests, type Identity } from '../transactions/transaction-requests';
import { INPUT } from './backup-topics';
import { Job, type JobOptions, type Step, type StepResult } from './job';

const RETRY_MS = 100;

/** Creates a job that writes its outputs and its offset in one transaction, and aborts some transactions. */
export function createExactlyOnceJob(options: JobOptions): Job {
  const transactions = new Transactions(options);
  return new Job(options, (result, step) => transactions.transact(result, step));
}

class Transactions {
  readonly #requests: TransactionRequests;
  #identity: Identity | undefined;
  /** The last committed offset. EndTxn responds before the markers are written, but the next transaction waits for them. */
  #committed: number | undefined;

  constructor(private readonly options: JobOptions) {
    this.#requests = new TransactionRequests({ ...options, version: 2, partitions: [INPUT] });
  }

  async transact({ records, position }: StepResult, { aborts, openMs }: Step): Promise<void> {
    const { history, client, name } = this.options;
    const identity = this.#identity ?? (await this.#initialize());
    const writes = records.map((record) => history.sends({ ...record, state: 'open' }));
    const isWritten = (await this.#write(identity, writes)) && (await this.#sendOffset(identity, position));
    await client.pause(openMs);
    if (isWritten && this.#committed !== undefined) history.offsetCommitted(name, this.#committed);
    if (isWritten && !aborts) {
      history.sendsOffset(name, position);
      for (const write of writes) write.state = 'in doubt';
    }
    const ended = isWritten
      ? await retryTransactional(client, RETRY_MS, () => this.#requests.endTxn(identity, !aborts))
      : undefined;
    const isEnded = ended?.error === 'NONE';
    for (const write of writes) {
      if (isEnded && !aborts) history.committed(write);
      else write.state = 'aborted';
    }
    if (isEnded && !aborts) this.#committed = position;
    // A new epoch aborts the transaction, which would otherwise delay the recovery points until its timeout.
    this.#identity = isEnded ? ended.next : await this.#initialize();
  }

  async #initialize(): Promise<Identity> {
    return (await retryTransactional(this.options.client, RETRY_MS, () => this.#requests.initProducerId())).next;
  }

  async #write(identity: Identity, writes: readonly Write[]): Promise<boolean> {
    const sequences = new Map<string, number>();
    for (const write of writes) {
      const sequence = sequences.get(topicPartitionName(write)) ?? 0;
      sequences.set(topicPartitionName(write), sequence + 1);
      const send = this.#requests.produce(identity, write, { key: write.key, value: write.value, sequence });
      const { error, baseOffset } = await retryTransactional(this.options.client, RETRY_MS, send);
      if (error !== 'NONE') return false;
      write.offset = baseOffset;
    }
    return true;
  }

  async #sendOffset(identity: Identity, position: number): Promise<boolean> {
    const { client } = this.options;
    const send = () => this.#requests.txnOffsetCommit(identity, position);
    return (await retryTransactional(client, RETRY_MS, send)).error === 'NONE';
  }
}
