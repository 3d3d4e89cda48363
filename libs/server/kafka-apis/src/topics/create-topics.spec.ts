import { createTopicsRpc } from '@milena/cluster-protocol';
import { createTopics } from '@milena/kafka-protocol';
import { errorCode, failure, offset, success, ZERO_UUID } from '@milena/model';
import { FakeBroker, testUuid, topicRecords } from '../testing/fake-broker';

const wanted = { name: 'orders', numPartitions: 3, replicationFactor: 2, assignments: [], configs: [] };
const created = {
  topicId: testUuid(20),
  partitions: 3,
  replicationFactor: 2,
  configs: [{ name: 'retention.ms', value: '5', readOnly: false, source: 1, sensitive: false }],
};

function respondWith(broker: FakeBroker, result: Parameters<typeof createTopicsRpc.encodeResponse>[0]): void {
  broker.onController = () => ({ ok: true, value: createTopicsRpc.encodeResponse(result) });
}

describe('CreateTopics', () => {
  it.each([2, 5, 7])('forwards to the controller and waits for the local image, version %i', async (version) => {
    const broker = new FakeBroker();
    const metadataOffset = broker.commit(topicRecords({ name: 'orders', id: testUuid(20) }, [1]));
    respondWith(broker, { topics: [{ name: 'orders', result: success(created) }], metadataOffset });
    const assignments = [{ partitionIndex: 0, brokerIds: [2, 1] }];
    const configs = [
      { name: 'retention.ms', value: '5' },
      { name: 'segment.ms', value: null },
    ];
    const topics = [
      wanted,
      { ...wanted, name: 'placed', numPartitions: -1, replicationFactor: -1, assignments, configs },
    ];
    const response = await broker.call(createTopics, version, { topics, timeoutMs: 5000 });
    expect(createTopicsRpc.decodeRequest(broker.controllerCalls[0]!.request)).toMatchObject({
      principal: 'User:alice',
      validateOnly: false,
      timeoutMs: 5000,
      topics: [
        { name: 'orders', partitions: 3, replicationFactor: 2, assignments: [], configs: [] },
        {
          name: 'placed',
          partitions: -1,
          replicationFactor: -1,
          assignments: [{ partition: 0, brokerIds: [2, 1] }],
          configs: [
            { name: 'retention.ms', value: '5' },
            { name: 'segment.ms', value: undefined },
          ],
        },
      ],
    });
    expect(broker.awaited).toEqual([metadataOffset]);
    expect(response.throttleTimeMs).toBe(0);
    expect(response.topics).toMatchObject([{ name: 'orders', errorCode: 0, errorMessage: null }]);
    if (version >= 5) {
      expect(response.topics[0]).toMatchObject({ numPartitions: 3, replicationFactor: 2 });
      expect(response.topics[0]?.configs).toMatchObject([{ name: 'retention.ms', value: '5', configSource: 1 }]);
    }
    expect(response.topics[0]?.topicId).toBe(version >= 7 ? testUuid(20) : ZERO_UUID);
  });

  it('with validateOnly, does not wait for the local image', async () => {
    const broker = new FakeBroker();
    const result = success({ ...created, topicId: undefined });
    respondWith(broker, { topics: [{ name: 'orders', result }], metadataOffset: -1 as never });
    const response = await broker.call(createTopics, 7, { topics: [wanted], validateOnly: true });
    expect(createTopicsRpc.decodeRequest(broker.controllerCalls[0]!.request).validateOnly).toBe(true);
    expect(response.topics).toMatchObject([{ errorCode: 0, topicId: ZERO_UUID }]);
    expect(broker.awaited).toEqual([]);
  });

  it("returns the controller's error and its message", async () => {
    const broker = new FakeBroker();
    const result = failure('TOPIC_ALREADY_EXISTS', "topic 'orders' already exists");
    respondWith(broker, { topics: [{ name: 'orders', result }], metadataOffset: -1 as never });
    expect((await broker.call(createTopics, 4, { topics: [wanted] })).topics).toMatchObject([
      { errorCode: errorCode('TOPIC_ALREADY_EXISTS'), errorMessage: "topic 'orders' already exists" },
    ]);
  });

  it('responds at the timeout even if the local image is still behind', async () => {
    const broker = new FakeBroker();
    respondWith(broker, { topics: [{ name: 'orders', result: success(created) }], metadataOffset: offset(999) });
    expect((await broker.call(createTopics, 7, { topics: [wanted] })).topics).toMatchObject([{ errorCode: 0 }]);
  });

  it.each([
    ['refused', 'NOT_CONTROLLER'],
    ['cancelled', 'NOT_CONTROLLER'],
    ['timeout', 'REQUEST_TIMED_OUT'],
    ['reset', 'REQUEST_TIMED_OUT'],
  ] as const)('returns a retriable error if the controller is unreachable: %s', async (reason, error) => {
    const broker = new FakeBroker();
    broker.onController = () => ({ ok: false, error: { reason, message: 'gone' } });
    expect((await broker.call(createTopics, 7, { topics: [wanted], timeoutMs: -5 })).topics).toMatchObject([
      { name: 'orders', errorCode: errorCode(error) },
    ]);
    expect(broker.controllerCalls).toMatchObject([{ timeoutMs: 1 }]);
  });

  it('rejects internal topics', async () => {
    const broker = new FakeBroker();
    respondWith(broker, { topics: [{ name: 'orders', result: success(created) }], metadataOffset: offset(999) });
    const topics = [{ ...wanted, name: '__consumer_offsets' }, wanted];
    expect((await broker.call(createTopics, 7, { topics })).topics).toMatchObject([
      { name: '__consumer_offsets', errorCode: errorCode('INVALID_REQUEST') },
      { name: 'orders', errorCode: 0 },
    ]);
    expect(createTopicsRpc.decodeRequest(broker.controllerCalls[0]!.request).topics).toHaveLength(1);
  });

  it('rejects a request with too many topics without calling the controller', async () => {
    const broker = new FakeBroker();
    const topics = Array.from({ length: 10_001 }, (_, index) => ({ ...wanted, name: `topic-${index}` }));
    const response = await broker.call(createTopics, 7, { topics });
    expect(response.topics[10_000]).toMatchObject({ name: 'topic-10000', errorCode: errorCode('POLICY_VIOLATION') });
    expect(broker.controllerCalls).toEqual([]);
  });

  it('returns INVALID_REQUEST for a request that the controller cannot decode', async () => {
    const broker = new FakeBroker();
    broker.onController = () => ({
      ok: false,
      error: { reason: 'status', status: 'INVALID_ARGUMENT', message: 'bad' },
    });
    expect((await broker.call(createTopics, 7, { topics: [wanted] })).topics).toMatchObject([
      { errorCode: errorCode('INVALID_REQUEST') },
    ]);
  });
});

describe('CreateTopics with many topics', () => {
  const named = (names: readonly string[]) => names.map((name) => ({ ...wanted, name }));
  const names = Array.from({ length: 1_000 }, (_, index) => `t.${index}`);
  const sentNames = ({ controllerCalls }: FakeBroker) =>
    controllerCalls.map(({ request }) => createTopicsRpc.decodeRequest(request).topics.map(({ name }) => name));

  /** A broker whose controller responds to `callsMax` calls, with the number of the call as the metadata offset. */
  function creating(callsMax = Infinity): FakeBroker {
    const broker = new FakeBroker();
    broker.onController = (_, request) => {
      const calls = broker.controllerCalls.length;
      if (calls > callsMax) return { ok: false, error: { reason: 'timeout', message: 'no response' } };
      const topics = createTopicsRpc
        .decodeRequest(request)
        .topics.map(({ name }) => ({ name, result: success(created) }));
      return { ok: true, value: createTopicsRpc.encodeResponse({ topics, metadataOffset: offset(calls) }) };
    };
    return broker;
  }

  it('sends them in parts, with repeated and colliding names in one part, and waits for the last part', async () => {
    const broker = creating();
    const response = await broker.call(createTopics, 7, { topics: named([...names, 't.0', 't_1']) });
    expect(sentNames(broker).map(({ length }) => length)).toEqual([202, 200, 200, 200, 200]);
    expect(sentNames(broker)[0]?.slice(-2)).toEqual(['t.0', 't_1']);
    expect(response.topics.filter((topic) => topic.errorCode === 0)).toHaveLength(1_002);
    expect(broker.awaited).toEqual([5]);
  });

  it('reports the parts that were created, and sends no further part after a failure', async () => {
    const broker = creating(2);
    const response = await broker.call(createTopics, 7, { topics: named(names) });
    expect(broker.controllerCalls).toHaveLength(3);
    expect(response.topics.map((topic) => topic.errorCode)).toEqual(
      names.map((_, index) => (index < 400 ? 0 : errorCode('REQUEST_TIMED_OUT'))),
    );
  });

  it('lets the controller see the entire request if it exceeds the limit on new partitions', async () => {
    const broker = creating();
    await broker.call(createTopics, 7, { topics: named(names).map((topic) => ({ ...topic, numPartitions: 11 })) });
    expect(sentNames(broker)).toEqual([names]);
  });
});
