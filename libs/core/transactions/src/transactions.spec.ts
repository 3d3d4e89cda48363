import type { ProducerIdentity } from '@milena/coordinator';
import { producerId, type ErrorName } from '@milena/model';
import { addPartitions, verifyPartitions } from './add-partitions';
import { completeTransaction, endTransaction } from './end-transaction';
import { abortTimedOut, expireTransactionalIds } from './expiry';
import { initProducerId } from './init-producer-id';
import { NEEDS_PRODUCER_ID, type Transaction, type TransactionDecision } from './transaction';
import { decodeTransactionRecord, encodeTransactionRecord } from './transaction-record-codec';
import { TransactionsImage } from './transactions-image';

const transactionalId = 'orders';
const PARTITIONS = [{ topic: 'events', partitions: [0, 1] }];

/** Drives one transactional id as its coordinator does, passing every record through the codec. */
class TransactionFixture {
  image = TransactionsImage.empty;
  wallMs = 1_000_000;
  #nextId = 100;

  get state(): Transaction {
    const found = this.image.find(transactionalId);
    if (found === undefined) throw new Error('nothing is known');
    return found;
  }

  /** `status id/epoch` */
  get shown(): string {
    return `${this.state.status} ${this.state.producerId}/${this.state.producerEpoch}`;
  }

  apply<Response>(decide: (fresh?: number) => TransactionDecision<Response>): Response {
    let decision = decide();
    if (decision.response === NEEDS_PRODUCER_ID) decision = decide(this.#nextId++);
    this.image = this.image.replay(decision.records);
    return decision.response;
  }

  /** Drops the state that is not persisted, as a failover does. */
  failOver(): void {
    const records = [...this.image.entries()].map(([id, value]) =>
      decodeTransactionRecord(encodeTransactionRecord({ type: 'Transaction', transactionalId: id, value })),
    );
    this.image = TransactionsImage.empty.replay(records);
  }

  init(expected?: ProducerIdentity): string {
    const request = { transactionalId, timeoutMs: 60_000, ...(expected === undefined ? {} : { expected }) };
    return shown(this.apply((fresh) => initProducerId(this.image, request, this.#moment(fresh))));
  }

  add(id: number, epoch: number): ErrorName {
    const request = { transactionalId, producerId: producerId(id), producerEpoch: epoch, partitions: PARTITIONS };
    return this.apply(() => addPartitions(this.image, request, this.wallMs));
  }

  end(id: number, epoch: number, outcome: 'commit' | 'abort', version = 2): string {
    const request = { transactionalId, producerId: producerId(id), producerEpoch: epoch, outcome, version };
    return shown(this.apply((fresh) => endTransaction(this.image, request, this.#moment(fresh))));
  }

  complete(): string {
    const { state: decided } = this;
    this.apply(() => completeTransaction(this.image, { transactionalId, decided }, this.wallMs));
    return this.shown;
  }

  #moment(fresh: number | undefined) {
    return { wallMs: this.wallMs, ...(fresh === undefined ? {} : { freshProducerId: producerId(fresh) }) };
  }
}

function shown(answer: ({ readonly error: ErrorName } & ProducerIdentity) | typeof NEEDS_PRODUCER_ID): string {
  if (answer === NEEDS_PRODUCER_ID) return answer;
  return answer.error === 'NONE' ? `${answer.producerId}/${answer.producerEpoch}` : answer.error;
}

describe('a transactional id', () => {
  it('gets a new epoch for every transaction (KIP-890)', () => {
    const scene = new TransactionFixture();
    expect(scene.init()).toBe('100/0');
    expect([scene.add(100, 0), scene.end(100, 0, 'commit'), scene.shown]).toEqual([
      'NONE',
      '100/1',
      'PrepareCommit 100/1',
    ]);
    expect(scene.state.partitions).toEqual(PARTITIONS);
    expect([scene.add(100, 1), scene.end(100, 0, 'commit'), scene.end(100, 1, 'abort'), scene.init()]).toEqual(
      Array(4).fill('CONCURRENT_TRANSACTIONS'),
    );
    expect(scene.end(100, 0, 'abort')).toBe('INVALID_TXN_STATE');
    expect(scene.complete()).toBe('CompleteCommit 100/1');
    expect([scene.end(100, 0, 'commit'), scene.end(100, 0, 'abort')]).toEqual(['100/1', 'INVALID_TXN_STATE']);
    expect([scene.add(100, 0), scene.add(100, 1), scene.end(100, 1, 'abort')]).toEqual([
      'PRODUCER_FENCED',
      'NONE',
      '100/2',
    ]);
    expect(scene.complete()).toBe('CompleteAbort 100/2');
  });

  it('gets a new epoch when an empty transaction is aborted, and cannot commit an empty one', () => {
    const scene = new TransactionFixture();
    scene.init();
    expect([scene.end(100, 0, 'commit'), scene.end(100, 0, 'abort'), scene.complete()]).toEqual([
      'INVALID_TXN_STATE',
      '100/1',
      'CompleteAbort 100/1',
    ]);
    expect([scene.end(100, 0, 'abort'), scene.end(100, 1, 'abort')]).toEqual(['100/1', '100/2']);
  });

  it('keeps its epoch with older clients', () => {
    const scene = new TransactionFixture();
    scene.init();
    scene.add(100, 0);
    expect([scene.end(100, 0, 'commit', 0), scene.end(100, 0, 'commit', 0), scene.end(100, 0, 'abort', 0)]).toEqual([
      '100/0',
      'CONCURRENT_TRANSACTIONS',
      'INVALID_TXN_STATE',
    ]);
    expect(scene.complete()).toBe('CompleteCommit 100/0');
    expect([scene.end(100, 0, 'commit', 0), scene.end(100, 0, 'abort', 0)]).toEqual(['100/0', 'INVALID_TXN_STATE']);
  });

  it('fences the previous producer and aborts its open transaction', () => {
    const scene = new TransactionFixture();
    scene.init();
    scene.add(100, 0);
    expect([scene.init(), scene.shown]).toEqual(['CONCURRENT_TRANSACTIONS', 'PrepareAbort 100/1']);
    expect([scene.end(100, 0, 'commit'), scene.end(100, 0, 'abort')]).toEqual(Array(2).fill('PRODUCER_FENCED'));
    scene.complete();
    expect([scene.end(100, 0, 'abort'), scene.add(100, 0)]).toEqual(Array(2).fill('PRODUCER_FENCED'));
    expect(scene.init()).toBe('100/2');
    expect(scene.init({ producerId: producerId(100), producerEpoch: 0 })).toBe('PRODUCER_FENCED');
    expect(scene.init({ producerId: producerId(7), producerEpoch: 2 })).toBe('PRODUCER_FENCED');
  });

  it('bumps the epoch of a recovering producer once, however often it retries (KIP-360)', () => {
    const scene = new TransactionFixture();
    scene.init();
    const before = { producerId: producerId(100), producerEpoch: 0 };
    expect([scene.init(before), scene.init(before)]).toEqual(['100/1', '100/1']);
    scene.add(100, 1);
    expect([scene.init(before), scene.shown]).toEqual(['PRODUCER_FENCED', 'Ongoing 100/1']);
  });

  it('gets a new producer id when its epochs are exhausted', () => {
    const scene = new TransactionFixture();
    scene.init();
    const nearlyUsedUp = { ...scene.state, producerEpoch: 0x7ffe };
    scene.image = scene.image.replay([{ type: 'Transaction', transactionalId, value: nearlyUsedUp }]);
    scene.add(100, 0x7ffe);
    expect([scene.end(100, 0x7ffe, 'commit'), scene.shown]).toEqual(['101/0', 'PrepareCommit 100/32767']);
    scene.failOver();
    expect([scene.complete(), scene.end(100, 0x7ffe, 'commit')]).toEqual(['CompleteCommit 101/0', '101/0']);
    scene.image = scene.image.replay([{ type: 'Transaction', transactionalId, value: nearlyUsedUp }]);
    expect([
      scene.init({ producerId: producerId(100), producerEpoch: 0x7ffe }),
      scene.state.previousProducerId,
    ]).toEqual(['102/0', 100]);
    expect(scene.init({ producerId: producerId(100), producerEpoch: 0x7ffe })).toBe('102/0');
  });

  it('gives retried requests the same response after a failover', () => {
    const scene = new TransactionFixture();
    scene.init();
    scene.add(100, 0);
    scene.end(100, 0, 'commit');
    scene.failOver();
    expect(scene.shown).toBe('PrepareCommit 100/1');
    expect(scene.state.partitions).toEqual(PARTITIONS);
    scene.complete();
    scene.failOver();
    expect(scene.end(100, 0, 'commit')).toBe('100/1');
  });

  it('has its transaction aborted on timeout, and expires when unused', () => {
    const scene = new TransactionFixture();
    scene.init();
    scene.add(100, 0);
    const later = (ms: number) => {
      scene.wallMs += ms;
      scene.apply(() => abortTimedOut(scene.image, scene.wallMs));
      scene.apply(() => expireTransactionalIds(scene.image, { wallMs: scene.wallMs, expirationMs: 100_000 }));
      return scene.image.size === 0 ? 'nothing' : scene.shown;
    };
    expect([later(60_000), later(1), later(200_000)]).toEqual([
      'Ongoing 100/0',
      'PrepareAbort 100/1',
      'PrepareAbort 100/1',
    ]);
    scene.complete();
    expect([later(99_999), later(1)]).toEqual(['CompleteAbort 100/1', 'nothing']);
  });

  it('has its transactions time out as usual after the wall clock jumped forward and back', () => {
    const scene = new TransactionFixture();
    scene.wallMs += 900_000_000;
    scene.init();
    scene.wallMs -= 900_000_000;
    scene.add(100, 0);
    scene.wallMs += 60_001;
    scene.apply(() => abortTimedOut(scene.image, scene.wallMs));
    expect(scene.shown).toBe('PrepareAbort 100/1');
  });

  it('verifies that its open transaction includes the given partitions', () => {
    const scene = new TransactionFixture();
    scene.init();
    const verify = (partition: number, epoch = 0) =>
      verifyPartitions(scene.image, {
        transactionalId,
        producerId: producerId(100),
        producerEpoch: epoch,
        partitions: [{ topic: 'events', partitions: [partition] }],
      });
    expect(verify(0)).toBe('TRANSACTION_ABORTABLE');
    scene.add(100, 0);
    expect([verify(0), verify(2), verify(0, 1)]).toEqual(['NONE', 'TRANSACTION_ABORTABLE', 'PRODUCER_FENCED']);
    scene.end(100, 0, 'commit', 0);
    expect(verify(0)).toBe('CONCURRENT_TRANSACTIONS');
    scene.complete();
    expect(verify(0)).toBe('TRANSACTION_ABORTABLE');
  });
});
