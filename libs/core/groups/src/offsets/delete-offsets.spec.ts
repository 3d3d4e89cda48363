import { consumerSubscription } from '@milena/kafka-protocol';
import { Scenario } from '../testing/scenario';

const groupId = 'g';
const SUBSCRIPTION = consumerSubscription.encode(0, { topics: ['t'] });
const UNPARSABLE = Buffer.of(0, 0, 1);
const NOTHING_DELETED = 'deleted: t-0 GROUP_SUBSCRIBED_TO_TOPIC, u-0 GROUP_SUBSCRIBED_TO_TOPIC';

/** A classic group with offsets of the topics `t` and `u`, in the first rebalance of a member with this metadata. */
function joinedWith(metadata: Buffer): Scenario {
  const scenario = new Scenario({ initialRebalanceDelayMs: 100 });
  const partitions = [{ partition: 0, offset: 1, leaderEpoch: -1, metadata: '' }];
  const topics = ['t', 'u'].map((topic) => ({ topic, partitions }));
  scenario.commit('-', { groupId, memberId: '', generationId: -1, topics });
  scenario.join('a', { groupId, topics: [], protocols: [{ name: 'range', metadata }] });
  return scenario;
}

function stableWith(metadata: Buffer): Scenario {
  const scenario = joinedWith(metadata);
  scenario.wait(1_000);
  scenario.sync('a', { groupId, ...scenario.client('a'), assignments: [] });
  return scenario;
}

function deleteBoth(scenario: Scenario): string | undefined {
  scenario.deleteOffsets({ groupId, topics: ['t', 'u'].map((topic) => ({ topic, partitions: [0] })) });
  return scenario.lines.at(-1);
}

describe('OffsetDelete for a classic group', () => {
  it('deletes nothing while the subscription of a member cannot be parsed, also after a failover', () => {
    const scenario = stableWith(UNPARSABLE);
    expect(deleteBoth(scenario)).toBe(NOTHING_DELETED);
    scenario.failover({});
    expect(deleteBoth(scenario)).toBe(NOTHING_DELETED);
  });

  it('deletes the offsets once that member has left', () => {
    const scenario = stableWith(UNPARSABLE);
    scenario.leave({ groupId, members: [scenario.client('a')] });
    expect(deleteBoth(scenario)).toBe('deleted: t-0 NONE, u-0 NONE');
  });

  it('deletes nothing during the first rebalance', () => {
    expect(deleteBoth(joinedWith(SUBSCRIPTION))).toBe(NOTHING_DELETED);
  });

  it('reads the topics of a subscription that lacks the later fields of its version', () => {
    const scenario = stableWith(Buffer.concat([Buffer.of(0, 3), SUBSCRIPTION.subarray(2)]));
    expect(deleteBoth(scenario)).toBe('deleted: t-0 GROUP_SUBSCRIBED_TO_TOPIC, u-0 NONE');
  });
});
