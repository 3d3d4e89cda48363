import type { TxnMarkerEntry } from '@milena/cluster-protocol';
import { writeTxnMarkers } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { FakeBroker } from '../testing/fake-broker';

const marker = {
  producerId: 7,
  producerEpoch: 2,
  transactionResult: false,
  coordinatorEpoch: 4,
  topics: [
    { name: 'a', partitionIndexes: [0, 1] },
    { name: 'b', partitionIndexes: [2] },
  ],
};

describe('WriteTxnMarkers', () => {
  it('writes every marker and returns a result for each', async () => {
    const fake = new FakeBroker();
    const written: TxnMarkerEntry[] = [];
    fake.transactions = {
      writeEnds: (ends) => {
        written.push(...ends);
        return Promise.resolve(['NONE', 'NOT_LEADER_OR_FOLLOWER', 'NONE']);
      },
    };
    const { markers } = await fake.call(writeTxnMarkers, 2, { markers: [{ ...marker, transactionVersion: 2 }] });
    expect(markers[0]?.topics.flatMap(({ partitions }) => partitions.map((each) => each.errorCode))).toEqual([
      0,
      errorCode('NOT_LEADER_OR_FOLLOWER'),
      0,
    ]);
    const partitions = [
      { topic: 'a', partitions: [0, 1] },
      { topic: 'b', partitions: [2] },
    ];
    const producer = { producerId: 7, producerEpoch: 2, coordinatorEpoch: 4 };
    expect(written).toEqual([{ ...producer, outcome: 'abort', endsEpoch: true, decision: 0, partitions }]);
  });

  it('rejects an invalid producer id', async () => {
    const { markers } = await new FakeBroker().call(writeTxnMarkers, 1, { markers: [{ ...marker, producerId: -1 }] });
    const rejected = errorCode('INVALID_REQUEST');
    expect(markers[0]?.topics[1]?.partitions).toEqual([{ partitionIndex: 2, errorCode: rejected }]);
  });
});
