import { addVoterRpc, describeQuorumRpc, removeVoterRpc } from '@milena/cluster-protocol';
import { addRaftVoter, describeQuorum, removeRaftVoter } from '@milena/kafka-protocol';
import { errorCode, offset, success, timestampMs, ZERO_UUID } from '@milena/model';
import { FakeBroker, testUuid } from '../testing/fake-broker';

const LOG = { topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] };
const facts = { error: 'NONE', epoch: 3, leaderId: 101 } as const;

describe('DescribeQuorum', () => {
  const progress = (id: number) => ({
    replica: { id, ...(id === 1 ? {} : { directoryId: testUuid(id) }) },
    logEndOffset: offset(10),
    lastFetchTimestamp: timestampMs(500),
    lastCaughtUpTimestamp: timestampMs(400),
  });

  function withQuorum(): FakeBroker {
    const broker = new FakeBroker();
    const voters = [{ ...progress(101), endpoint: { host: 'controller', port: 60_000 } }];
    const quorum = { type: 'describeQuorum', clusterId: '', highWatermark: offset(9), ...facts } as const;
    broker.onQuorum = () => success(describeQuorumRpc.encodeResponse({ ...quorum, voters, observers: [progress(1)] }));
    return broker;
  }

  it("returns the leader's view of the quorum and the endpoints of the voters", async () => {
    const response = await withQuorum().call(describeQuorum, 2, { topics: [LOG] });
    const times = { logEndOffset: 10, lastFetchTimestamp: 500, lastCaughtUpTimestamp: 400 };
    const partition = {
      partitionIndex: 0,
      errorCode: 0,
      errorMessage: '',
      leaderId: 101,
      leaderEpoch: 3,
      highWatermark: 9,
      currentVoters: [{ replicaId: 101, replicaDirectoryId: testUuid(101), ...times }],
      observers: [{ replicaId: 1, replicaDirectoryId: ZERO_UUID, ...times }],
    };
    expect(response).toEqual({
      errorCode: 0,
      errorMessage: '',
      topics: [{ topicName: LOG.topicName, partitions: [partition] }],
      nodes: [{ nodeId: 101, listeners: [{ name: 'CONTROLLER', host: 'controller', port: 60_000 }] }],
    });
  });

  it('omits fields that older versions lack', async () => {
    const response = await withQuorum().call(describeQuorum, 0, { topics: [LOG] });
    expect(response.topics[0]?.partitions[0]?.currentVoters).toMatchObject([
      { replicaId: 101, lastFetchTimestamp: -1 },
    ]);
    expect(response.nodes).toEqual([]);
  });

  it('rejects any partition other than the metadata log', async () => {
    const other = { topicName: 'events', partitions: [{ partitionIndex: 0 }] };
    const response = await withQuorum().call(describeQuorum, 2, { topics: [other] });
    expect(response.topics[0]?.partitions[0]?.errorCode).toBe(errorCode('UNKNOWN_TOPIC_OR_PARTITION'));
  });

  it('returns an error if the quorum has no leader', async () => {
    const response = await new FakeBroker().call(describeQuorum, 2, { topics: [LOG] });
    expect(response).toMatchObject({ errorCode: errorCode('LEADER_NOT_AVAILABLE'), topics: [] });
  });
});

describe('AddRaftVoter', () => {
  const request = {
    clusterId: null,
    timeoutMs: 900,
    voterId: 104,
    voterDirectoryId: testUuid(4),
    listeners: [{ name: 'controller', host: 'new', port: 9093 }],
  };

  it('forwards the voter to the leader with the endpoint of its controller listener', async () => {
    const broker = new FakeBroker();
    let requested: unknown;
    broker.onQuorum = (_method, bytes) => {
      requested = addVoterRpc.decodeRequest(Buffer.from(bytes));
      return success(addVoterRpc.encodeResponse({ type: 'addVoter', ...facts }));
    };
    const response = await broker.call(addRaftVoter, 0, request);
    expect(response).toEqual({ throttleTimeMs: 0, errorCode: 0, errorMessage: null });
    expect(requested).toEqual({
      type: 'addVoter',
      voter: { id: 104, directoryId: testUuid(4) },
      endpoint: { host: 'new', port: 9093 },
      timeoutMs: 900,
      ackWhenCommitted: true,
    });
  });

  it('rejects a voter without a controller listener', async () => {
    const listeners = [{ name: 'OTHER', host: 'new', port: 9093 }];
    const response = await new FakeBroker().call(addRaftVoter, 1, { ...request, listeners, ackWhenCommitted: false });
    expect(response.errorCode).toBe(errorCode('INVALID_REQUEST'));
  });
});

describe('RemoveRaftVoter', () => {
  it("returns the leader's error and its message", async () => {
    const broker = new FakeBroker();
    broker.onQuorum = () =>
      success(
        removeVoterRpc.encodeResponse({ type: 'removeVoter', ...facts, error: 'VOTER_NOT_FOUND', message: 'not here' }),
      );
    const request = { clusterId: 'cluster', voterId: 104, voterDirectoryId: testUuid(4) };
    expect(await broker.call(removeRaftVoter, 0, request)).toEqual({
      throttleTimeMs: 0,
      errorCode: errorCode('VOTER_NOT_FOUND'),
      errorMessage: 'not here',
    });
  });
});
