import { endTxn } from '@milena/kafka-protocol';
import { errorCode, producerId } from '@milena/model';
import type { EndTransactionRequest } from '@milena/transactions';
import { FakeBroker } from '../testing/fake-broker';

const request = { transactionalId: 'orders', producerId: 7, producerEpoch: 2, committed: true };

describe('EndTxn', () => {
  it('bumps the producer epoch from version 5 on', async () => {
    const fake = new FakeBroker();
    const requested: EndTransactionRequest[] = [];
    fake.transactions = {
      endTransaction: (ended) => {
        requested.push(ended);
        return Promise.resolve({ error: 'NONE', producerId: producerId(7), producerEpoch: 3 });
      },
    };
    expect(await fake.call(endTxn, 5, request)).toMatchObject({ errorCode: 0, producerId: 7, producerEpoch: 3 });
    expect(await fake.call(endTxn, 4, { ...request, committed: false })).toMatchObject({ errorCode: 0 });
    const producer = { transactionalId: 'orders', producerId: 7, producerEpoch: 2 };
    expect(requested).toEqual([
      { ...producer, outcome: 'commit', version: 2 },
      { ...producer, outcome: 'abort', version: 0 },
    ]);
  });

  it.each([
    [1, 'INVALID_PRODUCER_EPOCH'],
    [2, 'PRODUCER_FENCED'],
  ] as const)('returns to a fenced producer of version %i the error %s', async (version, error) => {
    const fake = new FakeBroker();
    const noMember = { producerId: producerId(-1), producerEpoch: -1 };
    fake.transactions = { endTransaction: () => Promise.resolve({ error: 'PRODUCER_FENCED', ...noMember }) };
    expect((await fake.call(endTxn, version, request)).errorCode).toBe(errorCode(error));
  });

  it('rejects an empty transactional id', async () => {
    const response = await new FakeBroker().call(endTxn, 3, { ...request, transactionalId: '' });
    expect(response.errorCode).toBe(errorCode('INVALID_REQUEST'));
  });
});
