import { listOffsets } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import { EVENTS, FakeBroker } from '../testing/fake-broker';

function request(timestamp: number, partitionIndex = 0, isolationLevel = 0) {
  const partitions = [{ partitionIndex, currentLeaderEpoch: 5, timestamp }];
  return { replicaId: -1, isolationLevel, topics: [{ name: EVENTS.name, partitions }], timeoutMs: 1000 };
}

async function response(broker: FakeBroker, version: number, input: ReturnType<typeof request>) {
  return (await broker.call(listOffsets, version, input)).topics[0]?.partitions[0];
}

describe('ListOffsets', () => {
  it.each([
    [-1, 1, 'latest'],
    [-2, 1, 'earliest'],
    [-3, 7, 'max-timestamp'],
    [-4, 8, 'earliest-local'],
    [-5, 9, 'latest-tiered'],
    [-6, 11, 'earliest-pending-upload'],
    [1234, 1, 1234],
  ])('timestamp %i in version %i queries the log for %s', async (timestamp, version, spec) => {
    const broker = new FakeBroker();
    expect(await response(broker, version, request(timestamp))).toMatchObject({ errorCode: 0, offset: 42 });
    expect(broker.offsetQueries).toMatchObject([
      { topicPartition: { topic: EVENTS.name, partition: 0 }, topicId: EVENTS.id, spec, isolation: 'uncommitted' },
    ]);
  });

  it.each([
    [-3, 6],
    [-4, 7],
    [-5, 8],
    [-6, 10],
    [-7, 11],
  ])('timestamp %i is not supported in version %i', async (timestamp, version) => {
    const broker = new FakeBroker();
    expect(await response(broker, version, request(timestamp))).toMatchObject({
      errorCode: errorCode('UNSUPPORTED_VERSION'),
      offset: -1,
    });
    expect(broker.offsetQueries).toEqual([]);
  });

  it('limits a search by the timeout of version 10, and leaves the limit to the broker before it', async () => {
    const broker = new FakeBroker();
    for (const version of [9, 10]) await response(broker, version, request(1234));
    const nowMs = broker.context.platform.clock.monotonicMs();
    expect(broker.offsetQueries.map(({ deadlineMs }) => deadlineMs)).toEqual([undefined, nowMs + 1000]);
  });

  it('passes the leader epoch and isolation level to the log, and returns its error', async () => {
    const broker = new FakeBroker();
    broker.onListOffsets = () => ({ error: 'UNKNOWN_LEADER_EPOCH', timestamp: -1, offset: -1, leaderEpoch: -1 });
    expect(await response(broker, 4, request(-1, 0, 1))).toMatchObject({
      errorCode: errorCode('UNKNOWN_LEADER_EPOCH'),
    });
    expect(broker.offsetQueries).toMatchObject([{ currentLeaderEpoch: 5, isolation: 'committed' }]);
  });

  it.each([
    [5, 'OFFSET_NOT_AVAILABLE'],
    [4, 'LEADER_NOT_AVAILABLE'],
  ] as const)('makes a client of version %i retry with %s', async (version, error) => {
    const broker = new FakeBroker();
    broker.onListOffsets = () => ({ error: 'OFFSET_NOT_AVAILABLE', timestamp: -1, offset: -1, leaderEpoch: -1 });
    expect(await response(broker, version, request(-1))).toMatchObject({ errorCode: errorCode(error) });
  });

  it('rejects an unknown isolation level and a duplicate partition', async () => {
    const broker = new FakeBroker();
    const rejected = { partitionIndex: 0, errorCode: errorCode('INVALID_REQUEST'), offset: -1 };
    expect(await response(broker, 7, request(-1, 0, 2))).toMatchObject(rejected);
    const { topics, ...rest } = request(-1);
    const twice = await broker.call(listOffsets, 7, { ...rest, topics: [...topics, ...topics] });
    expect(twice.topics).toMatchObject([{ name: EVENTS.name, partitions: [rejected] }]);
    expect(twice.topics.flatMap(({ partitions }) => partitions)).toHaveLength(1);
    expect(broker.offsetQueries).toEqual([]);
  });

  it('returns a retriable error for an unknown partition', async () => {
    expect(await response(new FakeBroker(), 7, request(-1, 8))).toMatchObject({
      errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION'),
    });
  });
});
