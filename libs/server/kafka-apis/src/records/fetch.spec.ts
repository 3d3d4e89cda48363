import { fetch, type RequestInputOf } from '@milena/kafka-protocol';
import { errorCode, ZERO_UUID } from '@milena/model';
import { CLIENT, fetched, EVENTS, FakeBroker, testUuid } from '../testing/fake-broker';

type FetchInput = RequestInputOf<typeof fetch>;

function request(
  partitions: FetchInput['topics'][number]['partitions'],
  overrides: Partial<FetchInput> = {},
): FetchInput {
  const topics = [{ topic: EVENTS.name, topicId: EVENTS.id, partitions }];
  return { maxWaitMs: 500, minBytes: 1, maxBytes: 1_000_000, topics, ...overrides };
}

const first = { partition: 0, fetchOffset: 3, partitionMaxBytes: 1000 };

describe('Fetch', () => {
  it('reads and returns a repeated partition once, at the offset of its last entry', async () => {
    const broker = new FakeBroker();
    broker.onFetch = ({ entries }) => entries.map((entry) => fetched(entry, Buffer.from('batches')));
    const topics = [...request([first, first]).topics, ...request([{ ...first, fetchOffset: 9 }]).topics];
    const { responses } = await broker.call(fetch, 18, request([], { topics }));
    expect(broker.fetches[0]?.entries).toMatchObject([{ fetchOffset: 9 }]);
    expect(responses).toMatchObject([{ partitions: [{ partitionIndex: 0 }] }]);
  });

  it('reports no end below what earlier leaders may have acknowledged, and the real one once it is known', async () => {
    const broker = new FakeBroker();
    broker.onFetch = ({ entries }) => entries.map((entry) => ({ ...fetched(entry), catchUpOffset: 9 }));
    const { sessionId, responses } = await broker.call(fetch, 18, request([first], { sessionEpoch: 0 }));
    expect(responses[0]?.partitions).toMatchObject([{ errorCode: 0, highWatermark: 9, lastStableOffset: -1 }]);
    const caughtUp = { highWatermark: 9, lastStableOffset: 9 };
    broker.onFetch = ({ entries }) => entries.map((entry) => ({ ...fetched(entry), ...caughtUp }));
    const next = await broker.call(fetch, 18, request([], { sessionId, sessionEpoch: 1, topics: [] }));
    expect(next.responses[0]?.partitions).toMatchObject([caughtUp]);
  });

  it('stops returning a topic in a session once READ is denied', async () => {
    const broker = new FakeBroker({ 'authorizer.class.name': 'any', 'allow.everyone.if.no.acl.found': 'true' });
    broker.onFetch = ({ entries }) => entries.map((entry) => fetched(entry, Buffer.from('batches')));
    const { sessionId } = await broker.call(fetch, 18, request([first], { sessionEpoch: 0 }));
    const resource = { resourceType: 'TOPIC', resourceName: EVENTS.name, patternType: 'LITERAL' } as const;
    const rule = { principal: 'User:*', host: '*', operation: 'READ', permissionType: 'DENY' } as const;
    broker.commit([{ type: 'AccessControlEntryRecord', ...resource, ...rule }]);
    const { responses } = await broker.call(fetch, 18, request([], { sessionId, sessionEpoch: 1, topics: [] }));
    expect(responses[0]?.partitions).toMatchObject([
      { errorCode: errorCode('TOPIC_AUTHORIZATION_FAILED'), records: { length: 0 } },
    ]);
  });

  it.each([4, 11, 12, 18])('passes on the request and returns the records, version %i', async (version) => {
    const broker = new FakeBroker();
    broker.onFetch = ({ entries }) => entries.map((entry) => fetched(entry, Buffer.from('batches')));
    const response = await broker.call(fetch, version, request([first]));
    expect(broker.fetches).toEqual([
      {
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes: 1_000_000,
        isolation: 'uncommitted',
        isDebugging: false,
        location: version < 11 ? undefined : { rack: '', listenerName: CLIENT.listenerName },
        entries: [
          {
            topicPartition: { topic: EVENTS.name, partition: 0 },
            topicId: EVENTS.id,
            fetchOffset: 3,
            currentLeaderEpoch: -1,
            lastFetchedEpoch: -1,
            maxBytes: 1000,
          },
        ],
      },
    ]);
    expect(response).toMatchObject({ errorCode: 0, sessionId: 0, throttleTimeMs: 0 });
    expect(response.responses[0]).toMatchObject({
      topic: version < 13 ? EVENTS.name : '',
      topicId: version < 13 ? ZERO_UUID : EVENTS.id,
      partitions: [{ partitionIndex: 0, errorCode: 0, highWatermark: 7, lastStableOffset: 6 }],
    });
    expect(response.responses[0]?.partitions[0]?.records?.toString()).toBe('batches');
  });

  it.each([4, 12, 18])(
    'never sends null records, with data or without or with an error, version %i',
    async (version) => {
      const response = await new FakeBroker().call(fetch, version, request([first, { ...first, partition: 9 }]));
      expect(response.responses[0]?.partitions.map(({ records }) => records?.length)).toEqual([0, 0]);
    },
  );

  it('reads committed data and lists aborted transactions only for read_committed', async () => {
    const broker = new FakeBroker();
    broker.onFetch = ({ entries }) =>
      entries.map((entry) => ({ ...fetched(entry), abortedTransactions: [{ producerId: 8, firstOffset: 1 }] }));
    const aborted = async (isolationLevel: number) =>
      (await broker.call(fetch, 11, request([first], { isolationLevel }))).responses[0]?.partitions[0]
        ?.abortedTransactions;
    expect(await aborted(0)).toBeNull();
    expect(await aborted(1)).toEqual([{ producerId: 8, firstOffset: 1 }]);
    expect(broker.fetches.map(({ isolation }) => isolation)).toEqual(['uncommitted', 'committed']);
  });

  it('responds immediately if one partition fails, and still reads the others', async () => {
    const broker = new FakeBroker();
    const response = await broker.call(
      fetch,
      12,
      request([{ ...first, partition: 9 }, first, { ...first, partition: 1, fetchOffset: -5 }]),
    );
    expect(response.responses[0]?.partitions.map((partition) => partition.errorCode)).toEqual([
      errorCode('UNKNOWN_TOPIC_OR_PARTITION'),
      0,
      errorCode('OFFSET_OUT_OF_RANGE'),
    ]);
    expect(broker.fetches).toMatchObject([{ maxWaitMs: 0, entries: [{ fetchOffset: 3 }] }]);
  });

  it('clamps a huge fetch offset to the safe integer range', async () => {
    const broker = new FakeBroker();
    await broker.call(fetch, 11, request([{ ...first, fetchOffset: Number.MAX_SAFE_INTEGER }]));
    const requested = broker.fetches[0]?.entries[0]?.fetchOffset ?? 0;
    expect(requested).toBeGreaterThan(2 ** 52);
    expect(Number.isSafeInteger(requested + 2 ** 32)).toBe(true);
  });

  it('identifies topics by id from version 13 on', async () => {
    const topics = [{ topicId: testUuid(99), partitions: [first] }];
    const response = await new FakeBroker().call(fetch, 13, request([], { topics }));
    expect(response.responses).toMatchObject([
      { topicId: testUuid(99), partitions: [{ errorCode: errorCode('UNKNOWN_TOPIC_ID') }] },
    ]);
  });

  it('limits the response to fetch.max.bytes, and never waits for more than that', async () => {
    const broker = new FakeBroker({ 'fetch.max.bytes': '2048' });
    await broker.call(fetch, 11, request([first], { minBytes: 1_000_000, maxBytes: 0x7fffffff }));
    expect(broker.fetches).toMatchObject([{ minBytes: 2048, maxBytes: 2048 }]);
  });

  it.each([11, 18])(
    'rotates through the partitions of a session, and returns only changes, version %i',
    async (version) => {
      const broker = new FakeBroker();
      let sessionId = 0;
      let sessionEpoch = 0;
      const next = async (named: readonly (typeof first)[], withRecords?: number, more: Partial<FetchInput> = {}) => {
        broker.onFetch = ({ entries }) =>
          entries.map((entry) => fetched(entry, Buffer.alloc(entry.topicPartition.partition === withRecords ? 1 : 0)));
        const response = await broker.call(fetch, version, request(named, { sessionId, sessionEpoch, ...more }));
        [sessionId, sessionEpoch] = [response.sessionId, sessionEpoch + 1];
        const read = broker.fetches
          .at(-1)!
          .entries.map((each) => `${each.topicPartition.partition}@${each.fetchOffset}`);
        return [
          read.join(),
          response.responses.flatMap(({ partitions }) => partitions.map((each) => each.partitionIndex)),
        ];
      };
      expect(await next([first, { ...first, partition: 1 }])).toEqual(['0@3,1@3', [0, 1]]);
      expect(await next([], 0)).toEqual(['0@3,1@3', [0]]);
      expect(await next([{ ...first, fetchOffset: 4 }])).toEqual(['1@3,0@4', []]);
      const forgottenTopicsData = [{ topic: EVENTS.name, topicId: EVENTS.id, partitions: [1] }];
      expect(await next([], 1, { forgottenTopicsData })).toEqual(['0@4', []]);
    },
  );

  it.each([
    [
      'an incremental fetch of a session that does not exist',
      { sessionId: 77, sessionEpoch: 3 },
      'FETCH_SESSION_ID_NOT_FOUND',
    ],
    ['an incremental fetch without a session', { sessionId: 0, sessionEpoch: 3 }, 'FETCH_SESSION_ID_NOT_FOUND'],
    ['an unknown isolation level', { isolationLevel: 2 }, 'INVALID_REQUEST'],
  ] as const)('rejects %s', async (_name, session, error) => {
    const broker = new FakeBroker();
    const response = await broker.call(fetch, 11, request([], session));
    expect(response).toMatchObject({ errorCode: errorCode(error), sessionId: 0, responses: [] });
    expect(broker.fetches).toEqual([]);
  });

  it.each([
    [14, { replicaId: 2 }],
    [15, { replicaState: { replicaId: 2, replicaEpoch: 1 } }],
  ])('rejects a follower fetch, version %i: followers fetch over gRPC', async (version, replica) => {
    const response = await new FakeBroker().call(fetch, version, request([first], replica));
    expect(response.errorCode).toBe(errorCode('INVALID_REQUEST'));
  });

  it('returns the diverging epoch, and the leader with its endpoint, in tagged fields', async () => {
    const broker = new FakeBroker();
    broker.onFetch = ({ entries }) =>
      entries.map((entry, index) =>
        index === 0
          ? { ...fetched(entry), divergingEpoch: { epoch: 4, endOffset: 2 } }
          : { ...fetched(entry), error: 'FENCED_LEADER_EPOCH', currentLeader: { leaderId: 2, leaderEpoch: 9 } },
      );
    const response = await broker.call(fetch, 16, request([first, { ...first, partition: 1 }]));
    expect(response.responses[0]?.partitions).toMatchObject([
      { divergingEpoch: { epoch: 4, endOffset: 2 }, currentLeader: null },
      { divergingEpoch: null, currentLeader: { leaderId: 2, leaderEpoch: 9 } },
    ]);
    expect(response.nodeEndpoints).toEqual([{ nodeId: 2, host: 'host2', port: 9092, rack: 'rack2' }]);
  });

  it('names no leader that the metadata has replaced since the partition was read', async () => {
    const broker = new FakeBroker();
    const currentLeader = { leaderId: 1, leaderEpoch: 4 };
    broker.onFetch = ({ entries }) =>
      entries.map((entry) => ({ ...fetched(entry), error: 'FENCED_LEADER_EPOCH', currentLeader }));
    const { responses } = await broker.call(fetch, 16, request([1, 2].map((partition) => ({ ...first, partition }))));
    expect(responses[0]?.partitions).toMatchObject([
      { currentLeader: { leaderId: 2, leaderEpoch: 5 } },
      { currentLeader: null },
    ]);
  });

  it('does not send zstd to clients from before version 10', async () => {
    const batch = Buffer.alloc(61);
    batch.writeInt32BE(49, 8);
    batch.writeInt8(2, 16);
    batch.writeInt16BE(4, 21);
    const broker = new FakeBroker();
    broker.onFetch = ({ entries }) => entries.map((entry) => fetched(entry, batch));
    const error = async (version: number) =>
      (await broker.call(fetch, version, request([first]))).responses[0]?.partitions[0]?.errorCode;
    expect(await error(9)).toBe(errorCode('UNSUPPORTED_COMPRESSION_TYPE'));
    expect(await error(10)).toBe(0);
  });
});
