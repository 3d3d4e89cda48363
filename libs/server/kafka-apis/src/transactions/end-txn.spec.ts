import { endTxn } from '@milena/kafka-protocol';
import { errorCode, producerId } from '@milena/model';
import type { EndTransactionRequest } from '@milena/transactions';
import { FakeBroker } from '../testing/fake-broker';

const request = { transactionalId: 'orders', producerId: 7, producerEpoch: 2, committed: true };

describe('EndTxn', () => {
  it('ends as the version says: from 5 on the producer goes on with another epoch', async () => {
    const fake = new FakeBroker();
    const asked: EndTransactionRequest[] = [];
    fake.transactions = {
      endTransaction: (ended) => {
        asked.push(ended);
        return Promise.resolve({ error: 'NONE', producerId: producerId(7), producerEpoch: 3 });
      },
    };
    expect(await fake.answer(endTxn, 5, request)).toMatchObject({ errorCode: 0, producerId: 7, producerEpoch: 3 });
    expect(await fake.answer(endTxn, 4, { ...request, committed: false })).toMatchObject({ errorCode: 0 });
    const producer = { transactionalId: 'orders', producerId: 7, producerEpoch: 2 };
    expect(asked).toEqual([
      { ...producer, outcome: 'commit', version: 2 },
      { ...producer, outcome: 'abort', version: 0 },
    ]);
  });

  it.each([
    [1, 'INVALID_PRODUCER_EPOCH'],
    [2, 'PRODUCER_FENCED'],
  ] as const)('tells a fenced producer of version %i so by %s', async (version, error) => {
    const fake = new FakeBroker();
    const nobody = { producerId: producerId(-1), producerEpoch: -1 };
    fake.transactions = { endTransaction: () => Promise.resolve({ error: 'PRODUCER_FENCED', ...nobody }) };
    expect((await fake.answer(endTxn, version, request)).errorCode).toBe(errorCode(error));
  });

  it('refuses who does not say who he is', async () => {
    const answer = await new FakeBroker().answer(endTxn, 3, { ...request, transactionalId: '' });
    expect(answer.errorCode).toBe(errorCode('INVALID_REQUEST'));
  });
});
