import { GroupsImage, type CoordinatorRecord } from '@milena/group-metadata';
import { producerId } from '@milena/model';
import { fetchOffsets } from './fetch-offsets';

/** Builds an offset commit for partition 0, transactional if a producer id is given. */
function commit(offset: number, id?: number): CoordinatorRecord {
  const value = { offset, leaderEpoch: -1, metadata: '', commitTimestamp: 0 };
  const record = { type: 'OffsetCommit', groupId: 'g', topic: 't', partition: 0, value } as const;
  return id === undefined ? record : { ...record, transaction: { producerId: producerId(id), producerEpoch: 0 } };
}

function end(id: number, outcome: 'commit' | 'abort'): CoordinatorRecord {
  return { type: 'TransactionEnd', producerId: producerId(id), producerEpoch: 0, coordinatorEpoch: 0, outcome };
}

/** Replays the records and returns the committed offset, and the error of an OffsetFetch with `requireStable`. */
function fetchedAfter(...records: readonly CoordinatorRecord[]): string {
  const image = GroupsImage.empty.replay(records);
  const of = (requireStable: boolean) => {
    const topics = [{ topic: 't', partitions: [0] }];
    return fetchOffsets(image, { groupId: 'g', topics, requireStable }).topics[0]?.partitions[0];
  };
  return `${of(false)?.offset} ${of(true)?.error}`;
}

describe('offsets committed in a transaction', () => {
  it('take effect when the transaction commits, and never if it aborts', () => {
    expect(fetchedAfter(commit(1), commit(5, 7))).toBe('1 UNSTABLE_OFFSET_COMMIT');
    expect(fetchedAfter(commit(1), commit(5, 7), end(7, 'commit'))).toBe('5 NONE');
    expect(fetchedAfter(commit(1), commit(5, 7), end(7, 'abort'))).toBe('1 NONE');
    expect(fetchedAfter(commit(5, 7), end(8, 'commit'))).toBe('-1 UNSTABLE_OFFSET_COMMIT');
    expect(fetchedAfter(commit(5, 7), commit(6, 7), end(7, 'commit'))).toBe('6 NONE');
  });

  it('replace only offsets that precede them in the log', () => {
    expect(fetchedAfter(commit(5, 7), commit(2), end(7, 'commit'))).toBe('2 NONE');
    expect(fetchedAfter(commit(5, 7), commit(6, 8), end(8, 'commit'), end(7, 'commit'))).toBe('6 NONE');
    expect(fetchedAfter(commit(5, 7), commit(6, 8), end(7, 'commit'))).toBe('5 UNSTABLE_OFFSET_COMMIT');
    expect(fetchedAfter(commit(5, 7), commit(6, 8), end(7, 'commit'), end(8, 'abort'))).toBe('5 NONE');
  });

  it('leave no group behind after an abort if the group had no other state', () => {
    expect(GroupsImage.empty.replay([commit(5, 7), end(7, 'abort')]).size).toBe(0);
  });
});
