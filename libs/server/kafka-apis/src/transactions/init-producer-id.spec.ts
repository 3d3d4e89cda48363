import { initProducerId } from '@milena/kafka-protocol';
import { errorCode, failure, producerId, success } from '@milena/model';
import type { InitProducerRequest } from '@milena/transactions';
import { FakeBroker } from '../testing/fake-broker';

describe('InitProducerId', () => {
  const idempotent = { transactionalId: null, transactionTimeoutMs: -1 };

  it.each([0, 1, 2, 5])('gives an idempotent producer a fresh id with epoch 0, version %i', async (version) => {
    const broker = new FakeBroker();
    let next = 1000;
    broker.nextProducerId = () => Promise.resolve(success(producerId(next++)));
    const first = await broker.call(initProducerId, version, idempotent);
    expect(first).toMatchObject({ errorCode: 0, producerId: 1000, producerEpoch: 0 });
    const again = await broker.call(initProducerId, version, { ...idempotent, producerId: 1000, producerEpoch: 3 });
    expect(again).toMatchObject({ producerId: 1001, producerEpoch: 0 });
  });

  it("returns the coordinator's result to a transactional producer, also to one that sends its current id", async () => {
    const broker = new FakeBroker();
    const requested: InitProducerRequest[] = [];
    broker.transactions = {
      initProducerId: (request) => {
        requested.push(request);
        const error = request.transactionalId === 'fenced' ? 'PRODUCER_FENCED' : 'NONE';
        return Promise.resolve({ error, producerId: producerId(7), producerEpoch: 3 });
      },
    };
    const request = { transactionalId: 'orders', transactionTimeoutMs: 60_000 };
    expect(await broker.call(initProducerId, 4, request)).toMatchObject({ producerId: 7, producerEpoch: 3 });
    await broker.call(initProducerId, 4, { ...request, producerId: 7, producerEpoch: 2 });
    expect(requested).toEqual([
      { transactionalId: 'orders', timeoutMs: 60_000 },
      { transactionalId: 'orders', timeoutMs: 60_000, expected: { producerId: 7, producerEpoch: 2 } },
    ]);
    for (const [version, error] of [
      [3, 'INVALID_PRODUCER_EPOCH'],
      [4, 'PRODUCER_FENCED'],
    ] as const) {
      const response = await broker.call(initProducerId, version, { ...request, transactionalId: 'fenced' });
      expect(response).toMatchObject({ errorCode: errorCode(error), producerId: -1, producerEpoch: -1 });
    }
  });

  it.each([
    ['an empty transactional id', { transactionalId: '' }, 'INVALID_REQUEST'],
    ['a timeout above the largest', { transactionTimeoutMs: 900_001 }, 'INVALID_TRANSACTION_TIMEOUT'],
    ['no timeout', { transactionTimeoutMs: 0 }, 'INVALID_TRANSACTION_TIMEOUT'],
    ['an epoch without a producer id', { producerEpoch: 3 }, 'INVALID_REQUEST'],
  ] as const)('rejects %s', async (_name, difference, error) => {
    const request = { transactionalId: 'orders', transactionTimeoutMs: 60_000, ...difference };
    const response = await new FakeBroker().call(initProducerId, 4, request);
    expect(response).toMatchObject({ errorCode: errorCode(error), producerId: -1, producerEpoch: -1 });
  });

  it('returns an error that every client retries while no controller can allocate ids', async () => {
    const broker = new FakeBroker();
    broker.nextProducerId = () => Promise.resolve(failure('REQUEST_TIMED_OUT', 'no controller'));
    expect(await broker.call(initProducerId, 1, idempotent)).toMatchObject({
      errorCode: errorCode('COORDINATOR_LOAD_IN_PROGRESS'),
    });
  });
});
