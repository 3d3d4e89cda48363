import { replicaFetchRpc } from '@milena/cluster-protocol';
import fc from 'fast-check';
import { NO_EPOCH, offset } from '@milena/model';
import type { ReplicaFetchPartition, ReplicaFetchRequest, ReplicaFetchResponse } from '@milena/replication';
import { testUuid, TOPIC } from '../testing/cluster-fixture';
import { ReplicaFixture } from '../testing/replica-fixture';

/** Starts broker 1 as the leader. The spec acts as its follower. */
async function followed() {
  const fixture = new ReplicaFixture();
  await fixture.start(1, 2);
  fixture.createTopic([1, 2]);
  await fixture.time.advance(100);
  fixture.kill(2);
  const responses: ReplicaFetchResponse[] = [];
  const stream = fixture.network
    .join('follower')
    .connector.connect({ host: 'host1', port: 9094 }, 'replica')
    .openStream(replicaFetchRpc.method, {
      onMessage: (bytes) => void responses.push(replicaFetchRpc.decodeResponse(bytes)),
      onClosed() {},
    });
  const requester = { clusterId: testUuid(9), replicaId: 2, brokerEpoch: offset(1_000_000) };
  const usual = { ...requester, maxWaitMs: 0, minBytes: 1, maxBytes: 1000, isIncremental: false, partitions: [] };
  const fetch = (request: Partial<ReplicaFetchRequest>, pauseMs = 10) => {
    stream.send(replicaFetchRpc.encodeRequest({ ...usual, ...request }));
    return fixture.time.advance(pauseMs);
  };
  const produce = (): void => void fixture.produce(1, ['a'], { acks: 1 });
  return { fixture, responses, fetch, produce, named: () => responses.map(({ partitions }) => partitions.length) };
}

function at(fetchOffset: number, currentLeaderEpoch = NO_EPOCH): { partitions: ReplicaFetchPartition[] } {
  const position = { fetchOffset: offset(fetchOffset), currentLeaderEpoch, lastFetchedEpoch: NO_EPOCH };
  return {
    partitions: [
      {
        topicId: TOPIC.id,
        partition: 0,
        logStartOffset: offset(0),
        cleanOffset: offset(0),
        maxBytes: 1000,
        ...position,
      },
    ],
  };
}

/** A long-polling fetch, and what happens before the next one: time passes or a record is produced. */
const step = fc.record({
  /** The fetch has a future leader epoch, so that its response can be identified by the error. */
  isRejected: fc.boolean(),
  maxWaitMs: fc.constantFrom(0, 5, 500),
  pauseMs: fc.constantFrom(0, 0, 2, 20),
  produces: fc.boolean(),
});

describe("a follower's fetch stream", () => {
  test('responds to every fetch once and in order, however many are pipelined', async () => {
    const { fixture, responses, fetch, produce } = await followed();
    let logEndOffset = 0;
    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 1, maxLength: 30 }), async (steps) => {
        for (const { isRejected, maxWaitMs, pauseMs, produces } of steps) {
          await fetch({ ...at(logEndOffset, isRejected ? 99 : NO_EPOCH), maxWaitMs }, pauseMs);
          if (!produces) continue;
          produce();
          logEndOffset += 1;
        }
        await fixture.time.advance(600);
        const rejected = responses.splice(0).map(({ partitions }) => partitions[0]?.error === 'UNKNOWN_LEADER_EPOCH');
        expect(rejected).toEqual(steps.map(({ isRejected }) => isRejected));
      }),
      { seed: 15, numRuns: 30 },
    );
  });

  test('includes a partition in a response only when it has changed', async () => {
    const { fetch, produce, named } = await followed();
    for (const fetchOffset of [0, 0]) await fetch(at(fetchOffset));
    produce();
    for (const fetchOffset of [0, 0, 1, 1]) await fetch(at(fetchOffset));
    expect(named()).toEqual([1, 0, 1, 1, 1, 0]);
  });
});

describe('an idle partition in a fetch session', () => {
  async function resting() {
    const follower = await followed();
    for (const fetchOffset of [0, 0]) await follower.fetch(at(fetchOffset));
    follower.responses.length = 0;
    return follower;
  }

  test('gets a new record at once, and only once, although no request lists it', async () => {
    const { fixture, fetch, produce, named } = await resting();
    await fetch({ isIncremental: true, maxWaitMs: 500 });
    produce();
    await fixture.time.advance(10);
    expect(named()).toEqual([1]);
    await fetch({ isIncremental: true });
    expect(named()).toEqual([1, 0]);
  });

  test('gets an error at once when the broker loses leadership', async () => {
    const { fixture, fetch, responses } = await resting();
    await fetch({ isIncremental: true, maxWaitMs: 500 });
    fixture.changePartition({ leader: 2 });
    await fixture.time.advance(10);
    expect(responses).toMatchObject([{ partitions: [{ error: 'NOT_LEADER_OR_FOLLOWER' }] }]);
  });

  test.each([
    ['is a full fetch without it', {}, true],
    ['is rejected', { isIncremental: true, brokerEpoch: offset(0) }, false],
  ])('is removed from the session by a request that %s', async (_name, request, keepsPositions) => {
    const { fetch, produce, responses } = await resting();
    await fetch(request);
    produce();
    await fetch({ isIncremental: true });
    expect(responses).toMatchObject([{ keepsPositions }, { partitions: [] }]);
  });
});

describe('a follower with nothing to fetch for a long time', () => {
  async function idle() {
    const fixture = new ReplicaFixture({ config: { 'replica.lag.time.max.ms': '4000' } });
    await fixture.start(1, 2);
    fixture.createTopic([1, 2]);
    await fixture.time.advance(20_000);
    return fixture;
  }

  test('is not considered lagging when it is slow to fetch the next record', async () => {
    const fixture = await idle();
    fixture.network.pause('host2');
    fixture.produce(1, ['a'], { acks: 1 });
    await fixture.time.advance(2_100);
    expect(fixture.partition.isr).toEqual([1, 2]);
  });

  test('rejoins the ISR after the controller removed it', async () => {
    const fixture = await idle();
    fixture.changePartition({ isr: [1] });
    await fixture.time.advance(2_000);
    expect(fixture.partition.isr).toEqual([1, 2]);
  });
});
