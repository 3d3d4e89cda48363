import type { FetchOffsetsRequest, FetchOffsetsResponse } from '@milena/groups';
import { offsetFetch } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { AUDIT, EVENTS, FakeBroker, testUuid } from '../testing/fake-broker';

const COMMITTED = { partition: 0, offset: 42, leaderEpoch: 5, metadata: 'm', error: 'NONE' as const };
const SHOWN = { partitionIndex: 0, committedOffset: 42, metadata: 'm', errorCode: 0 };

function broker(response: FetchOffsetsResponse) {
  const fake = new FakeBroker();
  const requested: FetchOffsetsRequest[] = [];
  fake.groups = {
    fetchOffsets: (request) => {
      requested.push(request);
      return Promise.resolve(response);
    },
  };
  return { fake, requested };
}

const found = (topic = AUDIT.name): FetchOffsetsResponse => ({
  error: 'NONE',
  topics: [{ topic, partitions: [COMMITTED] }],
});
const LOADING: FetchOffsetsResponse = { error: 'COORDINATOR_LOAD_IN_PROGRESS', topics: [] };

describe('OffsetFetch of one group', () => {
  it('returns the requested partitions', async () => {
    const { fake, requested } = broker(found());
    const topics = [{ name: AUDIT.name, partitionIndexes: [0] }];
    expect(await fake.call(offsetFetch, 1, { groupId: 'g', topics })).toMatchObject({
      topics: [{ name: AUDIT.name, partitions: [{ ...SHOWN, committedLeaderEpoch: -1 }] }],
    });
    expect(await fake.call(offsetFetch, 7, { groupId: 'g', topics })).toMatchObject({
      topics: [{ name: AUDIT.name, partitions: [{ ...SHOWN, committedLeaderEpoch: 5 }] }],
      errorCode: 0,
    });
    expect(requested[0]).toEqual({
      groupId: 'g',
      requireStable: false,
      topics: [{ topic: AUDIT.name, partitions: [0] }],
    });
    await fake.call(offsetFetch, 7, { groupId: 'g', topics, requireStable: true });
    expect(requested.at(-1)?.requireStable).toBe(true);
  });

  it('returns a repeated topic or partition once', async () => {
    const { fake, requested } = broker(found());
    const topics = [[0, 0], [0]].map((partitionIndexes) => ({ name: AUDIT.name, partitionIndexes }));
    expect((await fake.call(offsetFetch, 7, { groupId: 'g', topics })).topics).toHaveLength(1);
    expect(requested[0]?.topics).toEqual([{ topic: AUDIT.name, partitions: [0] }]);
  });

  it('returns all offsets if no topics are requested, including those of deleted topics', async () => {
    const { fake, requested } = broker(found('gone'));
    expect(await fake.call(offsetFetch, 2, { groupId: 'g', topics: null })).toMatchObject({
      topics: [{ name: 'gone', partitions: [SHOWN] }],
    });
    expect(requested).toEqual([{ groupId: 'g', requireStable: false }]);
  });

  it('returns a group error at the top level, or in every partition before version 2', async () => {
    const { fake } = broker(LOADING);
    const code = errorCode('COORDINATOR_LOAD_IN_PROGRESS');
    const request = { groupId: 'g', topics: [{ name: AUDIT.name, partitionIndexes: [0, 1] }] };
    expect(await fake.call(offsetFetch, 2, request)).toMatchObject({ topics: [], errorCode: code });
    expect((await fake.call(offsetFetch, 1, request)).topics).toMatchObject([
      { partitions: [{ errorCode: code, committedOffset: -1 }, { errorCode: code }] },
    ]);
  });
});

describe('OffsetFetch of several groups', () => {
  it('returns a result per group', async () => {
    const { fake, requested } = broker(found());
    const groups = [
      { groupId: 'g', topics: [{ name: AUDIT.name, partitionIndexes: [0] }] },
      { groupId: 'h', topics: null },
    ];
    const response = await fake.call(offsetFetch, 8, { groups });
    expect(response.groups).toMatchObject([
      { groupId: 'g', errorCode: 0, topics: [{ name: AUDIT.name, partitions: [SHOWN] }] },
      { groupId: 'h', errorCode: 0, topics: [{ name: AUDIT.name, partitions: [SHOWN] }] },
    ]);
    expect(requested.map(({ groupId }) => groupId)).toEqual(['g', 'h']);
  });

  it('identifies topics by id in version 10, and returns unknown ids last', async () => {
    const { fake } = broker({ error: 'NONE', topics: [...found().topics, ...found('gone').topics] });
    const topics = [
      { topicId: testUuid(99), partitionIndexes: [3] },
      { topicId: AUDIT.id, partitionIndexes: [0] },
    ];
    const groups = [
      { groupId: 'g', topics },
      { groupId: 'h', topics: null },
    ];
    const response = await fake.call(offsetFetch, 10, { groups });
    expect(response.groups).toMatchObject([
      {
        topics: [
          { topicId: AUDIT.id, partitions: [SHOWN] },
          { topicId: testUuid(99), partitions: [{ partitionIndex: 3, errorCode: errorCode('UNKNOWN_TOPIC_ID') }] },
        ],
      },
      { topics: [{ topicId: AUDIT.id, partitions: [SHOWN] }] },
    ]);
    expect(response.groups[1]?.topics).toHaveLength(1);
  });

  it('returns an error per group', async () => {
    const { fake } = broker(LOADING);
    const groups = [{ groupId: 'g', topics: [{ name: EVENTS.name, partitionIndexes: [0] }] }];
    expect((await fake.call(offsetFetch, 9, { groups })).groups).toMatchObject([
      { groupId: 'g', errorCode: errorCode('COORDINATOR_LOAD_IN_PROGRESS'), topics: [] },
    ]);
  });
});
