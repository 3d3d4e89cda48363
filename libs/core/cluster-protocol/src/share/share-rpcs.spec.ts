import { MalformedInput } from '@milena/bytes';
import { failure, success } from '@milena/model';
import { deleteShareStateRpc } from './delete-share-state-rpc';
import { initializeShareStateRpc } from './initialize-share-state-rpc';
import { readShareStateRpc } from './read-share-state-rpc';
import { writeShareStateRpc } from './write-share-state-rpc';

const key = { groupId: 'g', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 3 };
const state = {
  stateEpoch: 2,
  leaderEpoch: 7,
  startOffset: 2 ** 40,
  deliveryCompleteCount: 1,
  batches: [{ firstOffset: 2 ** 40, lastOffset: 2 ** 40 + 1, deliveryState: 4, deliveryCount: 5 }],
};

describe('RPCs of share groups', () => {
  it('round-trip the state of a share partition', () => {
    const request = { ...state, key };
    expect(writeShareStateRpc.decodeRequest(writeShareStateRpc.encodeRequest(request))).toEqual(request);
    expect(readShareStateRpc.decodeRequest(readShareStateRpc.encodeRequest({ key, leaderEpoch: -1 }))).toEqual({
      key,
      leaderEpoch: -1,
    });
    expect(readShareStateRpc.decodeResponse(readShareStateRpc.encodeResponse(success(state)))).toEqual(success(state));
    const rejected = readShareStateRpc.encodeResponse(failure('FENCED_LEADER_EPOCH', 'why'));
    expect(readShareStateRpc.decodeResponse(rejected)).toMatchObject({ error: { code: 'FENCED_LEADER_EPOCH' } });
  });

  it('round-trip the initialization and deletion of a state', () => {
    const begins = { key, stateEpoch: 0, startOffset: -1 };
    expect(initializeShareStateRpc.decodeRequest(initializeShareStateRpc.encodeRequest(begins))).toEqual(begins);
    expect(deleteShareStateRpc.decodeRequest(deleteShareStateRpc.encodeRequest(key))).toEqual(key);
    for (const rpc of [initializeShareStateRpc, writeShareStateRpc, deleteShareStateRpc]) {
      expect(rpc.decodeResponse(rpc.encodeResponse('NOT_COORDINATOR'))).toBe('NOT_COORDINATOR');
    }
  });

  it('reject a request without a partition, and an invalid start offset', () => {
    expect(() => deleteShareStateRpc.decodeRequest(Buffer.alloc(0))).toThrow(MalformedInput);
    const bytes = writeShareStateRpc.encodeRequest({ ...state, startOffset: -2, key });
    expect(() => writeShareStateRpc.decodeRequest(bytes)).toThrow(MalformedInput);
  });
});
