import { createTopicsRpc, startBalanceRpc } from '@milena/cluster-protocol';
import { id, TestCluster, topicRequest } from '../testing/test-cluster';

const CALL = { callId: 'OzNYGJBrTPWiBNZpsvGO3w' };
/** More moves than fit into one batch. */
const MOVES = 2_500;

it('a retry of StartBalance starts the balance that a new controller has cancelled as incomplete', async () => {
  const cluster = new TestCluster();
  const { quorum, time } = cluster;
  quorum.elect(101);
  await time.advance(10);
  for (const brokerId of [1, 2]) await cluster.startBroker(101, brokerId);
  const assignments = Array.from({ length: MOVES }, (_, partition) => ({ partition, brokerIds: [1] }));
  const topic = { name: 'orders', partitions: -1, replicationFactor: -1, assignments, configs: [] };
  await cluster.call(101, createTopicsRpc, { ...topicRequest('orders'), topics: [topic] });
  const topicId = cluster.controller(101).committedImage().topicByName('orders')!.id;
  const moves = assignments.map(({ partition }) => ({ topicId, partition, from: [1], to: [2], bytes: 0 }));
  const limits = { concurrentMovesMax: 0, throttleBytesPerSecond: 0 };
  const request = { principal: 'User:alice', validateOnly: false, timeoutMs: 1000, balanceId: id(9), moves, ...limits };
  const balanceState = () => cluster.controller(102).committedImage().balance?.state;

  quorum.autoCommit = false;
  const first = cluster.send(101, startBalanceRpc, request, CALL);
  await time.advance(10);
  quorum.autoCommit = true;
  quorum.elect(102, { keepTail: true });
  await time.advance(500);
  expect(await first).toEqual({ failed: 'REQUEST_TIMED_OUT' });
  expect(balanceState()).toBe('CANCELLED');

  const retry = await time.resolve(cluster.send(102, startBalanceRpc, request, CALL));
  expect(retry).toMatchObject({ response: { result: { ok: true } } });
  expect(balanceState()).toBe('RUNNING');
});
