import { producerId, type ErrorName, type ProducerIdentity } from '@milena/model';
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

function shown(response: ({ readonly error: ErrorName } & ProducerIdentity) | typeof NEEDS_PRODUCER_ID): string {
  if (response === NEEDS_PRODUCER_ID) return response;
  return response.error === 'NONE' ? `${response.producerId}/${response.producerEpoch}` : response.error;
}

describe('a transactional id', () => {
  it('gets a new epoch for every transaction (KIP-890)', () => {
    const fixture = new TransactionFixture();
    expect(fixture.init()).toBe('100/0');
    expect([fixture.add(100, 0), fixture.end(100, 0, 'commit'), fixture.shown]).toEqual([
      'NONE',
      '100/1',
      'PrepareCommit 100/1',
    ]);
    expect(fixture.state.partitions).toEqual(PARTITIONS);
    expect([fixture.add(100, 1), fixture.end(100, 0, 'commit'), fixture.end(100, 1, 'abort'), fixture.init()]).toEqual(
      Array(4).fill('CONCURRENT_TRANSACTIONS'),
    );
    expect(fixture.end(100, 0, 'abort')).toBe('INVALID_TXN_STATE');
    expect(fixture.complete()).toBe('CompleteCommit 100/1');
    expect([fixture.end(100, 0, 'commit'), fixture.end(100, 0, 'abort')]).toEqual(['100/1', 'INVALID_TXN_STATE']);
    expect([fixture.add(100, 0), fixture.add(100, 1), fixture.end(100, 1, 'abort')]).toEqual([
      'PRODUCER_FENCED',
      'NONE',
      '100/2',
    ]);
    expect(fixture.complete()).toBe('CompleteAbort 100/2');
  });

  it('gets a new epoch when an empty transaction is aborted, and cannot commit an empty one', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    expect([fixture.end(100, 0, 'commit'), fixture.end(100, 0, 'abort'), fixture.complete()]).toEqual([
      'INVALID_TXN_STATE',
      '100/1',
      'CompleteAbort 100/1',
    ]);
    expect([fixture.end(100, 0, 'abort'), fixture.end(100, 1, 'abort')]).toEqual(['100/1', '100/2']);
  });

  it('keeps its epoch with older clients', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    fixture.add(100, 0);
    expect([
      fixture.end(100, 0, 'commit', 0),
      fixture.end(100, 0, 'commit', 0),
      fixture.end(100, 0, 'abort', 0),
    ]).toEqual(['100/0', 'CONCURRENT_TRANSACTIONS', 'INVALID_TXN_STATE']);
    expect(fixture.complete()).toBe('CompleteCommit 100/0');
    expect([fixture.end(100, 0, 'commit', 0), fixture.end(100, 0, 'abort', 0)]).toEqual(['100/0', 'INVALID_TXN_STATE']);
  });

  it('fences the previous producer and aborts its open transaction', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    fixture.add(100, 0);
    expect([fixture.init(), fixture.shown]).toEqual(['CONCURRENT_TRANSACTIONS', 'PrepareAbort 100/1']);
    expect([fixture.end(100, 0, 'commit'), fixture.end(100, 0, 'abort')]).toEqual(Array(2).fill('PRODUCER_FENCED'));
    fixture.complete();
    expect([fixture.end(100, 0, 'abort'), fixture.add(100, 0)]).toEqual(Array(2).fill('PRODUCER_FENCED'));
    expect(fixture.init()).toBe('100/2');
    expect(fixture.init({ producerId: producerId(100), producerEpoch: 0 })).toBe('PRODUCER_FENCED');
    expect(fixture.init({ producerId: producerId(7), producerEpoch: 2 })).toBe('PRODUCER_FENCED');
  });

  it('bumps the epoch of a recovering producer once, however often it retries (KIP-360)', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    const before = { producerId: producerId(100), producerEpoch: 0 };
    expect([fixture.init(before), fixture.init(before)]).toEqual(['100/1', '100/1']);
    fixture.add(100, 1);
    expect([fixture.init(before), fixture.shown]).toEqual(['PRODUCER_FENCED', 'Ongoing 100/1']);
  });

  it('gets a new producer id when its epochs are exhausted', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    const nearlyUsedUp = { ...fixture.state, producerEpoch: 0x7ffe };
    fixture.image = fixture.image.replay([{ type: 'Transaction', transactionalId, value: nearlyUsedUp }]);
    fixture.add(100, 0x7ffe);
    expect([fixture.end(100, 0x7ffe, 'commit'), fixture.shown]).toEqual(['101/0', 'PrepareCommit 100/32767']);
    fixture.failOver();
    expect([fixture.complete(), fixture.end(100, 0x7ffe, 'commit')]).toEqual(['CompleteCommit 101/0', '101/0']);
    fixture.image = fixture.image.replay([{ type: 'Transaction', transactionalId, value: nearlyUsedUp }]);
    expect([
      fixture.init({ producerId: producerId(100), producerEpoch: 0x7ffe }),
      fixture.state.previousProducerId,
    ]).toEqual(['102/0', 100]);
    expect(fixture.init({ producerId: producerId(100), producerEpoch: 0x7ffe })).toBe('102/0');
  });

  it('gives retried requests the same response after a failover', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    fixture.add(100, 0);
    fixture.end(100, 0, 'commit');
    fixture.failOver();
    expect(fixture.shown).toBe('PrepareCommit 100/1');
    expect(fixture.state.partitions).toEqual(PARTITIONS);
    fixture.complete();
    fixture.failOver();
    expect(fixture.end(100, 0, 'commit')).toBe('100/1');
  });

  it('has its transaction aborted on timeout, and expires when unused', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    fixture.add(100, 0);
    const later = (ms: number) => {
      fixture.wallMs += ms;
      fixture.apply(() => abortTimedOut(fixture.image, { wallMs: fixture.wallMs, observedMs: () => 0 }));
      fixture.apply(() => expireTransactionalIds(fixture.image, { wallMs: fixture.wallMs, expirationMs: 100_000 }));
      return fixture.image.size === 0 ? 'nothing' : fixture.shown;
    };
    expect([later(60_000), later(1), later(200_000)]).toEqual([
      'Ongoing 100/0',
      'PrepareAbort 100/1',
      'PrepareAbort 100/1',
    ]);
    fixture.complete();
    expect([later(99_999), later(1)]).toEqual(['CompleteAbort 100/1', 'nothing']);
  });

  it('has its transactions time out as usual after the wall clock jumped forward and back', () => {
    const fixture = new TransactionFixture();
    fixture.wallMs += 900_000_000;
    fixture.init();
    fixture.wallMs -= 900_000_000;
    fixture.add(100, 0);
    fixture.wallMs += 60_001;
    fixture.apply(() => abortTimedOut(fixture.image, { wallMs: fixture.wallMs, observedMs: () => 0 }));
    expect(fixture.shown).toBe('PrepareAbort 100/1');
  });

  it('has its transaction aborted by the monotonic clock, and not rewritten, after the wall clock was set back', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    fixture.add(100, 0);
    const pass = (ms: number) =>
      abortTimedOut(fixture.image, { wallMs: fixture.wallMs - 900_000, observedMs: () => ms });
    expect(pass(60_000).records).toEqual([]);
    fixture.apply(() => pass(60_001));
    expect(fixture.shown).toBe('PrepareAbort 100/1');
  });

  it('verifies that its open transaction includes the given partitions', () => {
    const fixture = new TransactionFixture();
    fixture.init();
    const verify = (partition: number, epoch = 0) =>
      verifyPartitions(fixture.image, {
        transactionalId,
        producerId: producerId(100),
        producerEpoch: epoch,
        partitions: [{ topic: 'events', partitions: [partition] }],
      });
    expect(verify(0)).toBe('TRANSACTION_ABORTABLE');
    fixture.add(100, 0);
    expect([verify(0), verify(2), verify(0, 1)]).toEqual(['NONE', 'TRANSACTION_ABORTABLE', 'PRODUCER_FENCED']);
    fixture.end(100, 0, 'commit', 0);
    expect(verify(0)).toBe('CONCURRENT_TRANSACTIONS');
    fixture.complete();
    expect(verify(0)).toBe('TRANSACTION_ABORTABLE');
  });
});
