import { MalformedInput } from '@milena/bytes';
import { producerId } from '@milena/model';
import { addPartitionsRpc } from './add-partitions-rpc';
import { writeMarkersRpc } from './write-markers-rpc';

const partitions = [
  { topic: 'events', partitions: [0, 7] },
  { topic: 'audit', partitions: [] },
];

describe('RPCs of transactions', () => {
  it('round-trip the partitions to add, and the result', () => {
    const producer = { transactionalId: 'orders', producerId: producerId(2 ** 40), producerEpoch: 32_767 };
    const request = { ...producer, verifyOnly: true, partitions };
    expect(addPartitionsRpc.decodeRequest(addPartitionsRpc.encodeRequest(request))).toEqual(request);
    const response = addPartitionsRpc.encodeResponse('TRANSACTION_ABORTABLE');
    expect(addPartitionsRpc.decodeResponse(response)).toBe('TRANSACTION_ABORTABLE');
  });

  it('round-trip transaction markers, and a result for each partition', () => {
    const end = {
      producerId: producerId(7),
      producerEpoch: 2,
      coordinatorEpoch: 0,
      endsEpoch: true,
      decision: 9,
      partitions,
    };
    const request = [
      { ...end, outcome: 'commit' as const },
      { ...end, outcome: 'abort' as const, endsEpoch: false },
    ];
    expect(writeMarkersRpc.decodeRequest(writeMarkersRpc.encodeRequest(request))).toEqual(request);
    const errors = ['NONE', 'INVALID_PRODUCER_EPOCH'] as const;
    expect(writeMarkersRpc.decodeResponse(writeMarkersRpc.encodeResponse(errors))).toEqual(errors);
  });

  it('reject an invalid producer id', () => {
    const request = { transactionalId: 'orders', producerEpoch: 0, verifyOnly: false, partitions };
    const bytes = addPartitionsRpc.encodeRequest({ ...request, producerId: producerId(-1) });
    expect(() => addPartitionsRpc.decodeRequest(bytes)).toThrow(MalformedInput);
  });
});
