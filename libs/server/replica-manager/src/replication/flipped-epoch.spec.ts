import { TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const DIR = `/data/${TOPIC.name}-0`;

describe('after a crash and a flipped bit in the leader epoch of the first batch', () => {
  test.each([
    ['the only replica retains its records', [1], 1],
    ['a follower retains its records', [1, 2], 2],
  ])('%s', async (_name, replicas, victim) => {
    const fixture = new ReplicaFixture();
    await fixture.start(...replicas);
    fixture.createTopic(replicas);
    await fixture.time.advance(200);
    for (const value of ['a', 'b', 'c']) await fixture.produced(1, [value]);
    fixture.kill(victim);
    fixture.disk(victim).flipBits(`${DIR}/${'0'.repeat(20)}.log`, 14, 1);
    await fixture.start(victim);
    await fixture.time.advance(2000);
    fixture.changePartition({ leader: victim, isr: replicas });
    await fixture.time.advance(2000);
    const files = fixture.disk(victim).list(DIR);
    expect(files.some((name) => name.endsWith('.quarantined'))).toBe(false);
    expect(await fixture.readable(victim)).toEqual(['a', 'b', 'c']);
  });
});

test.each([[[1]], [[1, 2]]])(
  'of replicas %j, one whose log ends in a leader epoch that was never issued leads, as in Kafka',
  async (replicas) => {
    const fixture = new ReplicaFixture();
    await fixture.start(...replicas);
    fixture.createTopic(replicas);
    await fixture.time.advance(200);
    await fixture.produced(1, ['a', 'b']);
    fixture.kill(1);
    // Recovery cannot notice this flip, because the epochs still increase.
    fixture.disk(1).flipBits(`${DIR}/${'0'.repeat(20)}.log`, 14, 1);
    await fixture.start(1);
    fixture.changePartition({ leader: 1, isr: replicas });
    await fixture.time.advance(2000);
    expect(await fixture.produced(1, ['c'])).toMatchObject({ error: 'NONE', baseOffset: 2 });
    await fixture.time.advance(2000);
    expect(await fixture.readable(1)).toEqual(['a', 'b', 'c']);
  },
);
