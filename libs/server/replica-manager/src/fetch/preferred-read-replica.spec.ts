import { materializeBytes } from '@milena/bytes';
import { NO_EPOCH } from '@milena/model';
import type { FetchOutcome } from './fetch-request';
import { TOPIC, valuesOf } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

const SELECTOR = { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' };

/** Starts brokers 1, 2 and 3 in the racks a, b and c, with two records in a partition that broker 1 leads. */
async function setUp(config: Record<string, string> = SELECTOR): Promise<ReplicaFixture> {
  const made = new ReplicaFixture({ config, racks: { 1: 'a', 2: 'b', 3: 'c' } });
  await made.start(1, 2, 3);
  made.createTopic([1, 2, 3]);
  await made.time.advance(100);
  await made.produced(1, ['a', 'b']);
  await made.time.advance(20);
  return made;
}

const values = ({ outcome }: { outcome: FetchOutcome | undefined }) =>
  outcome && valuesOf(materializeBytes(outcome.records));

describe('the leader', () => {
  test('sends a consumer to the follower in its rack, at once and without records', async () => {
    const fetched = (await setUp()).fetch(1, 0, { rack: 'b', maxWaitMs: 500 });
    expect(fetched.outcome).toMatchObject({ error: 'NONE', preferredReadReplica: 2, highWatermark: 2 });
    expect(values(fetched)).toEqual([]);
  });

  test.each(['a', 'elsewhere', ''])("serves a consumer with the rack '%s' itself", async (rack) => {
    expect(values((await setUp()).fetch(1, 0, { rack }))).toEqual(['a', 'b']);
  });

  test('serves every consumer itself without a selector', async () => {
    expect(values((await setUp({})).fetch(1, 0, { rack: 'b' }))).toEqual(['a', 'b']);
  });
});

describe('a follower', () => {
  test.each([false, true])(
    'completes a long poll as soon as a record is committed (read_committed: %s)',
    async (isCommitted) => {
      const brokers = await setUp();
      const fetched = brokers.fetch(2, 2, { rack: 'b', maxWaitMs: 5_000, isCommitted });
      expect(fetched.outcome).toBeUndefined();
      await brokers.produced(1, ['c']);
      await brokers.time.advance(20);
      expect(values(fetched)).toEqual(['c']);
    },
  );

  test('serves nothing beyond its high watermark', async () => {
    const brokers = await setUp();
    brokers.network.block('host3', 'host1');
    await brokers.produced(1, ['c'], { acks: 1 });
    await brokers.time.advance(20);
    expect(values(brokers.fetch(2, 0, { rack: 'b' }))).toEqual(['a', 'b']);
    const beyond = [2, 3, 4].map((offset) => brokers.fetch(2, offset, { rack: 'b' }));
    expect(beyond.map(({ outcome }) => outcome?.error)).toEqual(['NONE', 'NONE', 'OFFSET_OUT_OF_RANGE']);
    expect(beyond.flatMap(values)).toEqual([]);
  });

  test('serves a consumer without a rack that knows the current leader epoch', async () => {
    const brokers = await setUp({});
    // Without a selector, the follower learns the high watermark when its fetch times out.
    await brokers.time.advance(500);
    expect(values(brokers.fetch(2, 0, { currentLeaderEpoch: 0 }))).toEqual(['a', 'b']);
  });

  test('rejects a consumer without a rack and a leader epoch, and one with another leader epoch', async () => {
    const brokers = await setUp();
    expect(brokers.fetch(2, 0).outcome?.error).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(brokers.fetch(2, 0, { rack: 'b', currentLeaderEpoch: 1 }).outcome?.error).toBe('UNKNOWN_LEADER_EPOCH');
  });

  test('outside the ISR sends its consumers back to the leader, which keeps them', async () => {
    const brokers = await setUp();
    brokers.network.block('host2', 'host1');
    brokers.changePartition({ isr: [1, 3] });
    await brokers.time.advance(20);
    expect(brokers.fetch(2, 0, { rack: 'b' }).outcome?.error).toBe('NOT_LEADER_OR_FOLLOWER');
    expect(values(brokers.fetch(1, 0, { rack: 'b' }))).toEqual(['a', 'b']);
  });

  test('responds to ListOffsets only for the debugging replica id, and never to OffsetForLeaderEpoch', async () => {
    const brokers = await setUp();
    expect([brokers.latest(2)?.error, brokers.epochEnd(2, 0)?.error]).toEqual(Array(2).fill('NOT_LEADER_OR_FOLLOWER'));
    const topicPartition = { topic: TOPIC.name, partition: 0 };
    const query = { topicPartition, spec: 'latest', currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted' } as const;
    const offsets: number[] = [];
    const { replicaManager } = brokers.broker(2).server.context;
    replicaManager.listOffsets([{ ...query, isDebugging: true }], (all) =>
      offsets.push(...all.map(({ offset }) => offset)),
    );
    expect(offsets).toEqual([2]);
  });
});
