import { createTopicsRpc } from '@milena/cluster-protocol';
import { SWEEP_STEP } from '@milena/controller';
import { SESSION_TIMEOUT_MS, TestCluster, topicRequest } from '../testing/test-cluster';

/** A cluster whose only broker leads all partitions, with the spans of its setup removed. */
async function clusterWith(partitions: number): Promise<TestCluster> {
  const cluster = new TestCluster();
  cluster.quorum.elect(101);
  await cluster.time.advance(10);
  await cluster.startBroker(101, 1);
  const request = topicRequest('orders');
  await cluster.call(101, createTopicsRpc, { ...request, topics: [{ ...request.topics[0]!, partitions }] });
  cluster.tracer.spans.length = 0;
  return cluster;
}

const rootsOf = ({ tracer }: TestCluster) =>
  tracer.spans.filter(({ parent, name }) => parent === undefined && !name.includes('apply'));

it('an idle controller makes no spans, although it writes no-op records and checks the leader balance', async () => {
  const cluster = await clusterWith(1);
  const batches = cluster.quorum.batches.length;
  for (let second = 0; second < 310; second++) {
    await cluster.heartbeat(101, 1);
    await cluster.time.advance(1000);
  }
  expect(cluster.quorum.batches.length).toBeGreaterThan(batches);
  expect(cluster.tracer.spans).toEqual([]);
});

it('a broker failure is one trace with its cause, the fencing and the leader changes', async () => {
  const cluster = await clusterWith(2);
  await cluster.time.advance(2 * SESSION_TIMEOUT_MS);
  const [root, ...others] = rootsOf(cluster);
  expect(others).toEqual([]);
  expect(cluster.tracer.outline(root!).filter((line) => !line.includes('apply'))).toEqual([
    'broker failure',
    '  compute records',
    '  append records',
    '  wait for commit',
    '  fence broker 1',
    '  change leaders',
  ]);
  expect(root!.attributes).toMatchObject({
    'milena.broker.id': 1,
    'milena.failure.cause': 'session timeout',
    'milena.partitions.leader_changed': 2,
    'milena.partitions.offline': 2,
  });
});

it('the root of a broker failure covers and counts all batches', async () => {
  const partitions = SWEEP_STEP.recordsMax + 5;
  const cluster = await clusterWith(partitions);
  await cluster.time.advance(2 * SESSION_TIMEOUT_MS);
  const [root] = rootsOf(cluster);
  const commits = cluster.tracer.spans.filter(({ name }) => name === 'wait for commit');
  expect(commits.length).toBeGreaterThan(1);
  expect(root).toMatchObject({ error: undefined, attributes: { 'milena.partitions.offline': partitions } });
  expect(root!.endMs).toBeGreaterThanOrEqual(commits.at(-1)!.endMs!);
});

it('a broker failure ends with an error when the controller loses its leadership before the commit', async () => {
  const cluster = await clusterWith(1);
  cluster.quorum.autoCommit = false;
  await cluster.time.advance(SESSION_TIMEOUT_MS + 500);
  cluster.quorum.depose();
  await cluster.time.advance(10);
  expect(rootsOf(cluster)).toMatchObject([{ name: 'broker failure', error: 'REQUEST_TIMED_OUT' }]);
  expect(cluster.tracer.spans.filter(({ endMs }) => endMs === undefined)).toEqual([]);
});

it('an untraced heartbeat that unfences a broker starts a trace', async () => {
  const cluster = await clusterWith(1);
  await cluster.time.advance(2 * SESSION_TIMEOUT_MS);
  await cluster.heartbeat(101, 1);
  const outline = cluster.tracer.outline(rootsOf(cluster).at(-1)!);
  expect(outline).toEqual(expect.arrayContaining(['broker state change', '  unfence broker 1']));
});
