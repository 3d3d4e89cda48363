import {
  alterPartitionReassignmentsRpc,
  createTopicsRpc,
  electLeadersRpc,
  incrementalAlterConfigsRpc,
  setBrokerModeRpc,
} from '@milena/cluster-protocol';
import { REASSIGNMENT_THROTTLE_KEY } from '@milena/config-schema';
import type { PartitionOutcomes, SetBrokerModeRequest } from '@milena/controller';
import type { CallOrigin } from '@milena/platform';
import { id, TestCluster, topicRequest, type TestCallOutcome } from '../testing/test-cluster';

const COMMON = { principal: 'User:alice', timeoutMs: 1000, validateOnly: false };
const ORDERS = { type: 'TOPIC', name: 'orders' } as const;
const COUNT = 2_500;
const INDEXES = [...Array(COUNT).keys()];

/** A cluster with a topic whose partitions all have the replicas 1 and 2. */
async function setUp() {
  const cluster = new TestCluster([101, 102], { 'metadata.max.idle.interval.ms': '0' });
  const { quorum, time } = cluster;
  quorum.elect(101);
  await time.advance(10);
  for (const brokerId of [1, 2, 3]) await cluster.startBroker(101, brokerId);
  const assignments = INDEXES.map((partition) => ({ partition, brokerIds: [1, 2] }));
  const topic = { ...topicRequest('orders').topics[0]!, partitions: -1, replicationFactor: -1, assignments };
  await cluster.call(101, createTopicsRpc, { ...COMMON, topics: [topic] });
  const image = () => cluster.controller(102).committedImage();
  return {
    cluster,
    image,
    states: () => [...image().topicByName('orders')!.partitions()],
    reassign(targetOf: (partition: number) => number[] | undefined, origin: CallOrigin = {}, indexes = INDEXES) {
      const topics = [
        { name: 'orders', partitions: indexes.map((partition) => ({ partition, target: targetOf(partition) })) },
      ];
      const request = { ...COMMON, allowReplicationFactorChange: true, topics };
      return cluster.send(quorum.leader.leaderId!, alterPartitionReassignmentsRpc, request, origin);
    },
    /** The sizes of the batches that a request writes. */
    async batchesOf(send: () => Promise<unknown>) {
      const before = quorum.batches.length;
      await time.resolve(send());
      return quorum.batches.slice(before).map(({ records }) => records.length);
    },
    /** Commits the first part of the request that was just sent, and nothing after it. */
    async commitFirstPart() {
      quorum.autoCommit = false;
      await time.advance(20);
      quorum.commitAll();
      await time.advance(20);
    },
  };
}

function errorsOf(outcome: TestCallOutcome<PartitionOutcomes>) {
  if ('failed' in outcome) return outcome.failed;
  return outcome.response.topics.flatMap(({ partitions }) =>
    partitions.map(({ result }) => (result.ok ? 'NONE' : result.error.code)),
  );
}

const ALL_SUCCEEDED = INDEXES.map(() => 'NONE');

describe('a request that changes thousands of partitions', () => {
  it('starts and cancels reassignments in bounded batches', async () => {
    const { reassign, batchesOf, states } = await setUp();
    expect(await batchesOf(() => reassign(() => [1, 3]))).toEqual([1000, 1000, 500]);
    expect(states().every(({ addingReplicas }) => addingReplicas.length === 1)).toBe(true);
    expect(await batchesOf(() => reassign(() => undefined))).toEqual([1000, 1000, 500]);
    expect(states().every(({ addingReplicas }) => addingReplicas.length === 0)).toBe(true);
  });

  it.each([
    ['listed', [{ name: 'orders', partitions: INDEXES }]],
    ['all', undefined],
  ])('elects the leaders of %s partitions in bounded batches', async (_, topics) => {
    const { cluster, reassign, batchesOf, states } = await setUp();
    await cluster.time.resolve(reassign(() => [2, 1]));
    const elect = async () => {
      const outcome = await cluster.send(101, electLeadersRpc, { ...COMMON, electionType: 'PREFERRED', topics });
      expect(errorsOf(outcome)).toEqual(ALL_SUCCEEDED);
    };
    expect(await batchesOf(elect)).toEqual([1000, 1000, 500]);
    expect(states().every(({ leader }) => leader === 2)).toBe(true);
  });

  it('returns leaderships at the end of maintenance in bounded batches', async () => {
    const { cluster, batchesOf, states } = await setUp();
    const limits = { concurrentMovesMax: 0, throttleBytesPerSecond: 0 };
    const change = (mode: SetBrokerModeRequest['change']) =>
      cluster.send(101, setBrokerModeRpc, { ...COMMON, ...limits, brokerIds: [1], change: mode });
    await cluster.time.resolve(change('START_MAINTENANCE'));
    await cluster.time.advance(100);
    expect(await batchesOf(() => change('END_MAINTENANCE'))).toEqual([1001, 1000, 500]);
    expect(states().every(({ leader }) => leader === 1)).toBe(true);
  });

  it('finds a duplicate in another part, and returns the last offset although the last part writes nothing', async () => {
    const { cluster, reassign, image } = await setUp();
    const outcome = await cluster.time.resolve(reassign(() => [1, 3], {}, [...INDEXES.slice(0, 1000), 0]));
    expect(errorsOf(outcome).at(-1)).toBe('INVALID_REQUEST');
    expect(outcome).toMatchObject({ response: { metadataOffset: image().provenance.offset } });
  });

  it('throttles the replicas that a later part adds, although the earlier parts add none', async () => {
    const { cluster, reassign, image } = await setUp();
    const changes = [{ name: REASSIGNMENT_THROTTLE_KEY, operation: 'SET', value: '1024' }] as const;
    await cluster.call(101, incrementalAlterConfigsRpc, { ...COMMON, resources: [{ resource: ORDERS, changes }] });
    await cluster.time.resolve(reassign((partition) => (partition < 2000 ? [1] : [1, 3])));
    expect(image().config(ORDERS).get(REASSIGNMENT_THROTTLE_KEY)).toBe('1024');
    await cluster.time.resolve(reassign(() => undefined));
    expect(image().config(ORDERS).has(REASSIGNMENT_THROTTLE_KEY)).toBe(false);
  });

  it('retains the throttle for a new request if the controller fails before the part that adds replicas', async () => {
    const { cluster, reassign, commitFirstPart, image, states } = await setUp();
    const changes = [{ name: REASSIGNMENT_THROTTLE_KEY, operation: 'SET', value: '1024' }] as const;
    await cluster.call(101, incrementalAlterConfigsRpc, { ...COMMON, resources: [{ resource: ORDERS, changes }] });
    const send = () => reassign((partition) => (partition < 2000 ? [1] : [1, 3]));
    const first = send();
    await commitFirstPart();
    cluster.quorum.elect(102, { keepTail: false });
    cluster.quorum.autoCommit = true;
    expect(await cluster.time.resolve(first)).toHaveProperty('failed');
    await cluster.time.advance(20);
    await cluster.time.resolve(send());
    expect(states().at(-1)?.addingReplicas).toEqual([3]);
    expect(image().config(ORDERS).get(REASSIGNMENT_THROTTLE_KEY)).toBe('1024');
  });

  it('continues behind its committed parts when it is retried on the next controller', async () => {
    const { cluster, reassign, commitFirstPart, batchesOf } = await setUp();
    await cluster.time.resolve(reassign(() => [1, 3]));
    const cancel = () => reassign(() => undefined, { callId: id(9) });
    const first = cancel();
    await commitFirstPart();
    cluster.quorum.elect(102, { keepTail: false });
    cluster.quorum.autoCommit = true;
    expect(await cluster.time.resolve(first)).toHaveProperty('failed');
    await cluster.time.advance(20);
    const retry = async () => expect(errorsOf(await cancel())).toEqual(ALL_SUCCEEDED);
    expect(await batchesOf(retry)).toEqual([1000, 500]);
  });

  it('does not undo a later request with its remaining parts', async () => {
    const { cluster, reassign, commitFirstPart, states } = await setUp();
    const earlier = reassign(() => [1, 3]);
    await commitFirstPart();
    const later = reassign(() => [2, 1], { metadataOffset: cluster.quorum.committedEnd }, [COUNT - 1]);
    cluster.quorum.autoCommit = true;
    await cluster.time.advance(20);
    cluster.quorum.commitAll();
    expect(errorsOf(await cluster.time.resolve(later))).toEqual(['NONE']);
    expect(errorsOf(await cluster.time.resolve(earlier))).toBe('INVALID_UPDATE_VERSION');
    expect(states().at(-1)?.replicas).toEqual([2, 1]);
  });
});
