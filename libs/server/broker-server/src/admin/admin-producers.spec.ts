import type { TxnMarkerEntry } from '@milena/cluster-protocol';
import { offset, producerId, success, timestampMs, type ErrorName, type TimestampMs } from '@milena/model';
import { describeProducer, type ProducerEntry } from '@milena/replication';
import { abortTransaction, listProducers } from './admin-producers';

const entry: ProducerEntry = {
  producerId: producerId(7),
  epoch: 2,
  batches: [],
  lastTimestamp: timestampMs(1),
  coordinatorEpoch: -1,
  currentTxnFirstOffset: offset(50),
};
const seen = { topic: 'orders', partition: 0, ...describeProducer(entry), transactionStartOffset: 50 };

async function abort(expected: typeof seen) {
  const markers: TxnMarkerEntry[] = [];
  const writeEnds = (ends: readonly TxnMarkerEntry[]) => (
    markers.push(...ends),
    Promise.resolve<ErrorName[]>(['NONE'])
  );
  const broker = { replicaManager: { producers: () => success([entry]) }, transactions: { writeEnds } };
  return { result: await abortTransaction(broker, expected), markers };
}

it('lists a timestamp that int64 cannot hold as the largest safe integer', () => {
  const replicas = { producers: () => success([{ ...entry, lastTimestamp: (2 ** 63) as TimestampMs }]) };
  expect(listProducers(replicas, { topic: 'orders', partition: 0, after: -1, limit: 1 })).toMatchObject({
    value: { producers: [{ lastTimestamp: Number.MAX_SAFE_INTEGER }] },
  });
});

it('writes an abort marker that fences neither the producer nor its coordinator', async () => {
  expect(await abort(seen)).toMatchObject({
    result: { ok: true },
    markers: [{ producerId: 7, producerEpoch: 2, coordinatorEpoch: 0, outcome: 'abort' }],
  });
});

it.each([{ producerEpoch: 1 }, { lastSequence: 3 }, { transactionStartOffset: 40 }])(
  'writes no marker if the producer has changed since %j',
  async (before) => {
    expect(await abort({ ...seen, ...before })).toMatchObject({
      result: { error: { code: 'CONCURRENT_TRANSACTIONS' } },
      markers: [],
    });
  },
);
