import { describeTransactions, listTransactions } from '@milena/kafka-protocol';
import { errorCode, failure, NO_PRODUCER_ID, producerId, success } from '@milena/model';
import type { Transaction } from '@milena/transactions';
import { FakeBroker } from '../testing/fake-broker';

const transaction: Transaction = {
  producerId: producerId(7),
  producerEpoch: 2,
  lastProducerEpoch: -1,
  previousProducerId: NO_PRODUCER_ID,
  nextProducerId: NO_PRODUCER_ID,
  timeoutMs: 60_000,
  status: 'Ongoing',
  partitions: [{ topic: 'events', partitions: [0, 2] }],
  updatedMs: 5,
  startedMs: 4,
  version: 0,
};

describe('transactional ids', () => {
  it('are filtered by state, producer id and duration', async () => {
    const fake = new FakeBroker();
    const idle: Transaction = { ...transaction, producerId: producerId(8), status: 'Empty', startedMs: -1 };
    const startedMs = fake.nowMs - 1000;
    const transactions = [
      { transactionalId: 'busy', transaction: { ...transaction, startedMs } },
      { transactionalId: 'idle', transaction: idle },
    ];
    fake.transactions = { list: () => ({ error: 'NONE', transactions }) };
    const listed = async (filters: {
      stateFilters?: string[];
      producerIdFilters?: number[];
      durationFilter?: number;
    }) => {
      const request = { stateFilters: [], producerIdFilters: [], ...filters };
      const { transactionStates } = await fake.call(listTransactions, 1, request);
      return transactionStates.map(({ transactionalId }) => transactionalId);
    };
    expect(await listed({})).toEqual(['busy', 'idle']);
    expect(await listed({ stateFilters: ['Ongoing'] })).toEqual(['busy']);
    expect(await listed({ producerIdFilters: [8] })).toEqual(['idle']);
    expect(await listed({ durationFilter: 1000, producerIdFilters: [7] })).toEqual([]);
    expect(await listed({ durationFilter: 999, producerIdFilters: [7] })).toEqual(['busy']);
    const unknown = await fake.call(listTransactions, 0, { stateFilters: ['Asleep', 'Dead'], producerIdFilters: [] });
    expect(unknown.unknownStateFilters).toEqual(['Asleep']);
  });

  it('are filtered by an RE2 pattern, in slices', async () => {
    const fake = new FakeBroker();
    const ids = Array.from({ length: 3_000 }, (_, index) => `orders-${index}`);
    const transactions = ids.map((transactionalId) => ({ transactionalId, transaction }));
    fake.transactions = { list: () => ({ error: 'NONE', transactions }) };
    const listed = async (transactionalIdPattern: string | null) => {
      const request = { stateFilters: [], producerIdFilters: [], transactionalIdPattern };
      let hasResponse = false;
      const response = fake.call(listTransactions, 2, request).finally(() => (hasResponse = true));
      while (!hasResponse) await fake.passTime(1);
      const { errorCode: code, transactionStates } = await response;
      return code === 0 ? transactionStates.map(({ transactionalId }) => transactionalId) : code;
    };
    expect(await listed('orders-(7|2999)')).toEqual(['orders-7', 'orders-2999']);
    expect(await listed('orders')).toEqual([]);
    expect(await listed(null)).toHaveLength(3_000);
    expect(await listed('')).toHaveLength(3_000);
    expect(await listed('orders-(')).toBe(errorCode('INVALID_REGULAR_EXPRESSION'));
  });

  it('are not matched when they are too long for the size of the pattern', async () => {
    const fake = new FakeBroker();
    const transactions = [{ transactionalId: 'a'.repeat(30_000), transaction }];
    fake.transactions = { list: () => ({ error: 'NONE', transactions }) };
    const request = { stateFilters: [], producerIdFilters: [], transactionalIdPattern: 'b{0,500}' };
    expect((await fake.call(listTransactions, 2, request)).errorCode).toBe(errorCode('INVALID_REGULAR_EXPRESSION'));
  });

  it('are not matched, nor listed, for a client that may not describe them', async () => {
    const fake = new FakeBroker({ 'authorizer.class.name': 'any' });
    const transactions = ['busy', 'a'.repeat(30_000)].map((transactionalId) => ({ transactionalId, transaction }));
    fake.transactions = { list: () => ({ error: 'NONE', transactions }) };
    const request = { stateFilters: [], producerIdFilters: [], transactionalIdPattern: 'busy|b{0,500}' };
    expect(await fake.call(listTransactions, 2, request)).toMatchObject({ errorCode: 0, transactionStates: [] });
  });

  it('are not listed while the coordinator is loading', async () => {
    const fake = new FakeBroker();
    const transactions = [{ transactionalId: 'busy', transaction }];
    fake.transactions = { list: () => ({ error: 'COORDINATOR_LOAD_IN_PROGRESS', transactions }) };
    const response = await fake.call(listTransactions, 0, { stateFilters: [], producerIdFilters: [] });
    expect(response).toMatchObject({ errorCode: errorCode('COORDINATOR_LOAD_IN_PROGRESS'), transactionStates: [] });
  });

  it('are described, each once', async () => {
    const fake = new FakeBroker();
    fake.transactions = {
      describe: (id) => (id === 'busy' ? success(transaction) : failure('TRANSACTIONAL_ID_NOT_FOUND', 'nothing')),
    };
    const transactionalIds = ['busy', 'none', '', 'busy'];
    const { transactionStates } = await fake.call(describeTransactions, 0, { transactionalIds });
    expect(transactionStates).toMatchObject([
      { transactionalId: 'busy', transactionState: 'Ongoing', topics: [{ topic: 'events', partitions: [0, 2] }] },
      { transactionalId: 'none', errorCode: errorCode('TRANSACTIONAL_ID_NOT_FOUND') },
      { transactionalId: '', errorCode: errorCode('INVALID_REQUEST') },
    ]);
  });
});
