import { producerId } from '@milena/model';
import { Scenario } from './testing/scenario';

const groupId = '';
const topics = [{ topic: 't', partitions: [{ partition: 0, offset: 1, leaderEpoch: -1, metadata: '' }] }];
const COMMIT = { groupId, memberId: '', generationId: -1, topics };
const transaction = { producerId: producerId(1), producerEpoch: 0 };

const REJECTED: Record<string, (scenario: Scenario) => void> = {
  JoinGroup: (scenario) => scenario.join('a', { groupId, topics: ['t'] }),
  SyncGroup: (scenario) => scenario.sync('a', { groupId, memberId: 'a', generationId: 1, assignments: [] }),
  LeaveGroup: (scenario) => scenario.leave({ groupId, members: [{ memberId: 'a' }] }),
  OffsetDelete: (scenario) => scenario.deleteOffsets({ groupId, topics: [{ topic: 't', partitions: [0] }] }),
  TxnOffsetCommit: (scenario) => scenario.commit('a', { ...COMMIT, transaction }),
};

describe('the empty group id', () => {
  it.each(Object.entries(REJECTED))('is invalid in %s', (_, send) => {
    const scenario = new Scenario({});
    send(scenario);
    expect(scenario.lines).toEqual([expect.stringContaining('INVALID_GROUP_ID')]);
  });

  it('is valid in OffsetCommit, because it was the default of old consumers', () => {
    const scenario = new Scenario({});
    scenario.commit('a', COMMIT);
    expect(scenario.lines.at(-1)).toBe('a: committed t-0 NONE');
  });
});
