import { createTopicsRpc } from '@milena/cluster-protocol';
import { metadata, NO_AUTHORIZED_OPERATIONS } from '@milena/kafka-protocol';
import { errorCode, NO_OFFSET, success, ZERO_UUID } from '@milena/model';
import { AUDIT, EVENTS, FakeBroker, registration, testUuid, topicRecords } from '../testing/fake-broker';

/** Scripts a controller that creates the requested topics. */
function creating(broker: FakeBroker): void {
  broker.onController = (_method, bytes) => {
    const { topics } = createTopicsRpc.decodeRequest(bytes);
    let metadataOffset = broker.image.provenance.offset;
    for (const [index, { name }] of topics.entries()) {
      metadataOffset = broker.commit(
        topicRecords({ name, id: testUuid(10 * broker.controllerCalls.length + index) }, [1]),
      );
    }
    const created = { topicId: testUuid(10), partitions: 1, replicationFactor: 1, configs: [] };
    const results = topics.map(({ name }) => ({ name, result: success(created) }));
    return { ok: true, value: createTopicsRpc.encodeResponse({ topics: results, metadataOffset }) };
  };
}

function stopInOrder(broker: FakeBroker, brokerId: number): void {
  const brokerEpoch = broker.image.broker(brokerId)?.epoch ?? NO_OFFSET;
  const change = { type: 'BrokerRegistrationChangeRecord', brokerId, brokerEpoch } as const;
  broker.commit([{ ...change, inControlledShutdown: true }]);
  broker.commit([{ ...change, fenced: true }]);
}

describe('Metadata', () => {
  it("lists unfenced brokers with their endpoints on the client's listener, not the inter-broker listener", async () => {
    const { brokers, clusterId, controllerId } = await new FakeBroker().call(metadata, 9, { topics: [] });
    expect(brokers).toEqual([
      { nodeId: 1, host: 'host1', port: 9092, rack: 'rack1' },
      { nodeId: 2, host: 'host2', port: 9092, rack: 'rack2' },
    ]);
    expect(clusterId).toBe(testUuid(50));
    expect(controllerId).toBe(1);
  });

  it('lists a failed broker for as long as Apache Kafka would, and names an unfenced broker as controller', async () => {
    const broker = new FakeBroker();
    broker.commit([registration(1, true)]);
    const shown = async () => {
      const { brokers, controllerId } = await broker.call(metadata, 9, { topics: [] });
      return { brokers: brokers.map(({ nodeId }) => nodeId), controllerId };
    };
    expect(await shown()).toEqual({ brokers: [1, 2], controllerId: 2 });
    await broker.passTime(8_999);
    expect(await shown()).toEqual({ brokers: [1, 2], controllerId: 2 });
    await broker.passTime(1);
    expect(await shown()).toEqual({ brokers: [2], controllerId: 2 });
  });

  it('does not list a broker after its controlled shutdown', async () => {
    const broker = new FakeBroker();
    stopInOrder(broker, 2);
    const { brokers } = await broker.call(metadata, 9, { topics: [] });
    expect(brokers.map(({ nodeId }) => nodeId)).toEqual([1]);
  });

  it.each([
    ['has stopped', (broker: FakeBroker) => stopInOrder(broker, 2)],
    ['was just lost', (broker: FakeBroker) => broker.commit([registration(2, true)])],
  ])(
    'lists all brokers, so that clients can reconnect, when it is the last to stop and another %s',
    async (_, takeAway) => {
      const broker = new FakeBroker();
      takeAway(broker);
      stopInOrder(broker, 1);
      const { brokers, controllerId } = await broker.call(metadata, 9, { topics: [] });
      expect(brokers.map(({ host }) => host).sort()).toEqual(['host1', 'host2', 'host3']);
      expect(controllerId).toBe(-1);
    },
  );

  it('lists itself if no broker is registered', async () => {
    const broker = new FakeBroker();
    for (const { id, epoch } of broker.image.brokers()) {
      broker.commit([{ type: 'UnregisterBrokerRecord', brokerId: id, brokerEpoch: epoch }]);
    }
    const { brokers } = await broker.call(metadata, 9, { topics: [] });
    expect(brokers).toMatchObject([{ nodeId: 1, host: 'host1', port: 9092 }]);
  });

  it.each([
    [0, [], ['audit', 'events']],
    [1, [], []],
    [1, null, ['audit', 'events']],
    [13, [], []],
    [13, null, ['audit', 'events']],
  ])('version %i with topics %j shows %j', async (version, topics, expected) => {
    const response = await new FakeBroker().call(metadata, version, { topics });
    expect(response.topics.map(({ name }) => name)).toEqual(expected);
  });

  it('shows leaders with their epoch, and which replicas are offline', async () => {
    const { topics } = await new FakeBroker().call(metadata, 12, { topics: [{ name: EVENTS.name }] });
    expect(topics[0]).toMatchObject({ errorCode: 0, topicId: EVENTS.id, isInternal: false });
    expect(topics[0]?.partitions).toMatchObject([
      { partitionIndex: 0, errorCode: 0, leaderId: 1, leaderEpoch: 5, isrNodes: [1], offlineReplicas: [3] },
      { partitionIndex: 1, errorCode: 0, leaderId: 2 },
      { partitionIndex: 2, errorCode: errorCode('LEADER_NOT_AVAILABLE'), leaderId: -1, leaderEpoch: 5 },
    ]);
  });

  it("returns LISTENER_NOT_FOUND if the leader lacks the client's listener", async () => {
    const broker = new FakeBroker();
    const peerOnly = { ...registration(2), listeners: [] };
    broker.commit([peerOnly as ReturnType<typeof registration>]);
    const { topics } = await broker.call(metadata, 12, { topics: [{ name: EVENTS.name }] });
    expect(topics[0]?.partitions[1]?.errorCode).toBe(errorCode('LISTENER_NOT_FOUND'));
  });

  it('finds topics by id from version 12 on', async () => {
    const topics = [
      { name: null, topicId: AUDIT.id },
      { name: null, topicId: testUuid(99) },
    ];
    const response = await new FakeBroker().call(metadata, 12, { topics });
    expect(response.topics.map(({ errorCode: error, name, topicId }) => [error, name, topicId])).toEqual([
      [0, AUDIT.name, AUDIT.id],
      [errorCode('UNKNOWN_TOPIC_ID'), null, testUuid(99)],
    ]);
    const early = await new FakeBroker().call(metadata, 10, { topics });
    expect(early.topics[0]).toMatchObject({ errorCode: errorCode('INVALID_REQUEST'), name: '' });
  });

  it.each(['', 'other'])(
    'ignores the name "%s" next to a topic id; the Java client sends an empty one',
    async (name) => {
      const broker = new FakeBroker();
      const topics = [AUDIT.id, EVENTS.id, testUuid(99)].map((topicId) => ({ name, topicId }));
      const response = await broker.call(metadata, 13, { topics });
      expect(response.topics.map((topic) => [topic.errorCode, topic.name])).toEqual([
        [0, AUDIT.name],
        [0, EVENTS.name],
        [errorCode('UNKNOWN_TOPIC_ID'), null],
      ]);
      expect(broker.controllerCalls).toEqual([]);
    },
  );

  it('describes a duplicate topic once', async () => {
    const topics = [{ name: EVENTS.name }, { name: null, topicId: EVENTS.id }, { name: 'none' }, { name: 'none' }];
    const response = await new FakeBroker().call(metadata, 12, { topics, allowAutoTopicCreation: false });
    expect(response.topics.map(({ name }) => name)).toEqual([EVENTS.name, 'none']);
  });

  it('returns authorized operations on request', async () => {
    const send = { topics: [{ name: AUDIT.name }] };
    const without = await new FakeBroker().call(metadata, 9, send);
    expect(without.clusterAuthorizedOperations).toBe(NO_AUTHORIZED_OPERATIONS);
    expect(without.topics[0]?.topicAuthorizedOperations).toBe(NO_AUTHORIZED_OPERATIONS);
    const flags = { includeClusterAuthorizedOperations: true, includeTopicAuthorizedOperations: true };
    const wanted = await new FakeBroker().call(metadata, 9, { ...send, ...flags });
    expect(wanted.clusterAuthorizedOperations).toBe(0b1111110100000);
    expect(wanted.topics[0]?.topicAuthorizedOperations).toBe(0b110111111000);
  });
});

describe('Metadata for a topic that does not exist', () => {
  const send = { topics: [{ name: 'fresh' }] };
  const unknown = {
    errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION'),
    name: 'fresh',
    topicId: ZERO_UUID,
    partitions: [],
  };

  it.each([0, 3, 4, 13])('creates it, but reports it as unknown in the first response, version %i', async (version) => {
    const broker = new FakeBroker({ 'num.partitions': '3', 'default.replication.factor': '2' });
    creating(broker);
    expect((await broker.call(metadata, version, send)).topics).toMatchObject([unknown]);
    await broker.passTime(0);
    const { topics } = await broker.call(metadata, version, send);
    expect(topics[0]).toMatchObject({ errorCode: 0, name: 'fresh', partitions: [{ leaderId: 1 }] });
    expect(broker.controllerCalls).toHaveLength(1);
    expect(createTopicsRpc.decodeRequest(broker.controllerCalls[0]!.request)).toMatchObject({
      principal: 'User:alice',
      topics: [{ name: 'fresh', partitions: 3, replicationFactor: 2 }],
      validateOnly: false,
    });
  });

  it('does not create it when the client forbids that', async () => {
    const broker = new FakeBroker();
    const { topics } = await broker.call(metadata, 12, { ...send, allowAutoTopicCreation: false });
    expect(topics).toMatchObject([unknown]);
    expect(broker.controllerCalls).toEqual([]);
  });

  it('does not create it when the broker forbids that', async () => {
    const broker = new FakeBroker({ 'auto.create.topics.enable': 'false' });
    expect((await broker.call(metadata, 12, send)).topics).toMatchObject([unknown]);
    expect(broker.controllerCalls).toEqual([]);
  });

  it('returns a retriable error if no controller is reachable', async () => {
    const broker = new FakeBroker();
    expect((await broker.call(metadata, 12, send)).topics).toMatchObject([unknown]);
    await broker.passTime(0);
    expect(broker.controllerCalls).toMatchObject([{ timeoutMs: 1000 }]);
    expect(broker.logger.lines).toMatchObject([
      { level: 'warn', message: 'failed to auto-create topics; retrying when a client requests them again' },
    ]);
  });

  it('charges controller_mutation_rate, and over the quota creates nothing but does not throttle the client', async () => {
    const broker = new FakeBroker({ 'quota.window.num': '1', 'num.partitions': '3' });
    broker.commit([{ type: 'ClientQuotaRecord', entity: { user: null }, key: 'controller_mutation_rate', value: 2 }]);
    creating(broker);
    const response = await broker.call(metadata, 12, { topics: [{ name: 'first' }, { name: 'fresh' }] });
    expect(response.throttleTimeMs).toBe(0);
    await broker.passTime(0);
    const again = await broker.call(metadata, 12, { topics: [{ name: 'first' }, { name: 'fresh' }] });
    expect(again).toMatchObject({ throttleTimeMs: 0, topics: [{ errorCode: 0 }, unknown] });
    expect(broker.controllerCalls).toHaveLength(1);
    await broker.passTime(500);
    await broker.call(metadata, 12, send);
    expect(broker.controllerCalls).toHaveLength(2);
  });

  it('creates it once if two clients request it concurrently', async () => {
    const broker = new FakeBroker();
    creating(broker);
    await Promise.all([broker.call(metadata, 12, send), broker.call(metadata, 12, send)]);
    expect(broker.controllerCalls).toHaveLength(1);
  });

  it('never creates invalid names or internal topics', async () => {
    const broker = new FakeBroker();
    const topics = [{ name: 'no good' }, { name: '__consumer_offsets' }];
    const response = await broker.call(metadata, 12, { topics });
    expect(response.topics.map((topic) => topic.errorCode)).toEqual([
      errorCode('INVALID_TOPIC_EXCEPTION'),
      errorCode('UNKNOWN_TOPIC_OR_PARTITION'),
    ]);
    expect(broker.controllerCalls).toEqual([]);
  });
});
