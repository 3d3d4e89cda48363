import type { ProcessRole } from '@milena/model';
import type { Note } from '../harness/case-context.ts';
import { adminCallers } from '../harness/clients/admin-callers.ts';
import { partitionsOf } from '../harness/clients/kcat.ts';
import { clusterKinds } from '../harness/cluster-kinds.ts';
import { createTopic, milena, startCluster, type Cluster } from '../harness/cluster.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect, run as execute, until } from '../harness/process.ts';

/** The body of `/restart-check`. */
interface Check {
  safe: boolean;
  reasons: string[];
  underMinIsr?: { count: number };
  neverSafe?: { count: number };
  quorum?: { remainingVoters: number[] };
}

type Accepts = (check: Check) => boolean;

export const title =
  'the restart check and /readyz?isr=true gate a rolling restart, with KRaft, combined nodes and in ZooKeeper mode';
export const needs = ['kcat'];
export const tier = 'full';
export const timeoutMs = 600_000;

const withinMs = 60_000;

/** The status and text of a page of the monitoring listener; the status is 0 if the node does not respond. */
async function get(cluster: Cluster, role: ProcessRole, id: number, path: string) {
  const response = await fetch(`http://${cluster.monitor(role, id)}${path}`).catch(() => undefined);
  return { status: response?.status ?? 0, text: (await response?.text()) ?? '' };
}

/** Polls `/restart-check` until `accepts` returns true for its body. */
function untilCheck(cluster: Cluster, role: ProcessRole, id: number, what: string, accepts: Accepts) {
  return until(`the restart check of ${role} ${id} to report ${what}`, withinMs, async () => {
    const { status, text } = await get(cluster, role, id, '/restart-check');
    if (status === 0) return false;
    const check: Check = JSON.parse(text);
    expect(status === (check.safe ? 200 : 503), `status ${status} with ${text}`);
    return accepts(check) && check;
  });
}

const untilSafe = (cluster: Cluster, role: ProcessRole, id: number) =>
  untilCheck(cluster, role, id, 'safe', ({ safe }) => safe);

/** The first result must not be safe. On a loaded machine it may be inconclusive, so the details are awaited. */
async function expectUnsafe(cluster: Cluster, role: ProcessRole, id: number, what: string, accepts: Accepts) {
  const { status, text } = await get(cluster, role, id, '/restart-check');
  expect(status === 503, `${role} ${id} should report ${what}: ${status} ${text}`);
  return untilCheck(cluster, role, id, what, accepts);
}

function untilInSync(cluster: Cluster, role: ProcessRole, id: number) {
  return until(`${role} ${id} to be in sync`, withinMs, async () => {
    return (await get(cluster, role, id, '/readyz?isr=true')).status === 200;
  });
}

async function expectExit(cluster: Cluster, code: number, ...args: string[]) {
  const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
  const command = [milena, 'broker', 'restart-check', ...args, '--admin-server', gateway];
  const result = await execute(process.execPath, command, { anyExit: true, timeoutMs: 2 * withinMs });
  expect(
    result.code === code,
    `restart-check ${args.join(' ')}: exit ${result.code}: ${result.stdout}${result.stderr}`,
  );
  return result.stdout + result.stderr;
}

async function stop(cluster: Cluster, role: ProcessRole, id: number) {
  await cluster.terminate(role, id, withinMs);
}

const losesMinIsr = ({ underMinIsr }: Check) => underMinIsr?.count === 3;
const losesMajority = ({ quorum }: Check) => quorum?.remainingVoters.length === 1;

async function brokers(cluster: Cluster) {
  await createTopic(cluster.bootstrap, 'single', { partitions: 3, replicas: 1 });
  await untilCheck(cluster, 'broker', 1, 'a warning', ({ safe, neverSafe }) => safe && neverSafe!.count === 1);
  await expectExit(cluster, 1, '1', '--strict');
  await expectExit(cluster, 3, '77', '--wait');

  // The controller fences the killed broker only after 40 s, so the metadata still lists it in every ISR.
  await cluster.kill9('broker', 3);
  await expectUnsafe(cluster, 'broker', 1, 'three partitions', losesMinIsr);
  const output = await expectExit(cluster, 124, '2', '--wait', '--timeout', '2s');
  expect(/topics\/orders\/partitions\/0 +under min ISR/.test(output), `the CLI does not list the partition: ${output}`);
  const call = adminCallers['JSON over HTTP']({
    http: cluster.listener('gateway', cluster.ids('gateway')[0]!, 'HTTP'),
  });
  const { restartCheck } = await call('ClusterService/GetRestartCheck', { nodeId: 1 });
  expect(
    restartCheck!.safe === false && restartCheck!.underMinIsr!.partitionCount === 3,
    `admin API: ${JSON.stringify(restartCheck)}`,
  );

  // Broker 3 can register again when it is fenced.
  await until('broker 3 to be fenced', withinMs, async () =>
    (await partitionsOf(cluster.bootstrap, 'orders')).every(({ isrs }) => isrs.length === 2),
  );

  // Broker 3 cannot rejoin the ISR of a partition whose leader is paused.
  cluster.signal('broker', 2, 'SIGSTOP');
  try {
    cluster.restart('broker', 3, ['--set', 'broker.session.timeout.ms=4000']);
    await until('broker 3 to serve clients and wait for an ISR', withinMs, async () => {
      const { status, text } = await get(cluster, 'broker', 3, '/readyz?isr=true');
      expect(status !== 200, 'broker 3 claims to be in the ISR of a paused leader');
      return text.includes('has not rejoined the ISR of orders-');
    });
  } finally {
    cluster.signal('broker', 2, 'SIGCONT');
  }
  await untilInSync(cluster, 'broker', 3);
  await expectExit(cluster, 0, '2', '--wait', '--timeout', '60s');
}

async function controllers(cluster: Cluster) {
  const [first, second, third] = cluster.ids('controller');
  expect(first !== undefined && second !== undefined && third !== undefined, 'the case needs three controllers');
  for (const id of [first, second, third]) await untilInSync(cluster, 'controller', id);
  await untilSafe(cluster, 'controller', first);
  await cluster.kill9('controller', third);
  await expectUnsafe(cluster, 'controller', first, 'the loss of the majority', losesMajority);
  await expectExit(cluster, 1, `${second}`);

  await cluster.kill9('controller', second);
  await until('/readyz to fail', withinMs, async () => (await get(cluster, 'broker', 3, '/readyz')).status === 503);
  const latched = await get(cluster, 'broker', 3, '/readyz?isr=true');
  expect(latched.status === 200, `a broker without a controller left its Service: ${latched.text}`);
  await expectUnsafe(cluster, 'broker', 3, 'stale metadata', ({ reasons }) => /is unknown/.test(reasons[0]!));
  await expectExit(cluster, 1, '3');

  for (const id of [second, third]) cluster.restart('controller', id);
  for (const id of [second, third]) await untilInSync(cluster, 'controller', id);
  await untilSafe(cluster, 'controller', first);
}

/** Stops broker 3, expects the check of broker 1 to satisfy `accepts`, and restarts broker 3. */
async function restartOne(cluster: Cluster, accepts: Accepts) {
  await untilSafe(cluster, 'broker', 1);
  await stop(cluster, 'broker', 3);
  await expectUnsafe(cluster, 'broker', 1, 'what depends on it', accepts);
  cluster.restart('broker', 3);
  await untilInSync(cluster, 'broker', 3);
  await untilSafe(cluster, 'broker', 1);
}

/** After all nodes were killed, two become ready although a partition on the third has no leader. */
async function coldStart(cluster: Cluster) {
  await createTopic(cluster.bootstrap, 'single', { partitions: 3, replicas: 1 });
  for (const id of [1, 2, 3]) cluster.signal('broker', id, 'SIGKILL');
  for (const id of [1, 2, 3]) await cluster.exited('broker', id, withinMs);
  for (const id of [1, 2]) cluster.restart('broker', id);
  for (const id of [1, 2]) await untilInSync(cluster, 'broker', id);
}

async function on(starting: Promise<Cluster>, scenario: (cluster: Cluster) => Promise<void>) {
  const cluster = await starting;
  try {
    await createTopic(cluster.bootstrap, 'orders', { partitions: 3, replicas: 3 });
    for (const id of cluster.ids('broker')) await untilInSync(cluster, 'broker', id);
    await scenario(cluster);
  } finally {
    await cluster.stop();
  }
}

export async function run(note: Note) {
  const set = ['min.insync.replicas=2'];
  const patient = [...set, 'broker.session.timeout.ms=40000', 'broker.fast.fencing.timeout.ms=0'];
  await on(startCluster({ gateways: 1, set: patient, readyWithinMs: 2 * withinMs }), async (cluster) => {
    await brokers(cluster);
    await controllers(cluster);
  });
  note('KRaft: a killed broker and a killed voter block the next restart; readiness latches without a quorum');
  await on(startCombinedNodes({ set: { 'min.insync.replicas': '2' } }), async (cluster) => {
    await restartOne(cluster, (check) => losesMinIsr(check) && losesMajority(check));
    await coldStart(cluster);
  });
  note('combined nodes: partitions and quorum are both checked; two of three nodes become ready after a cold start');
  await on(clusterKinds['milena-zookeeper']({ set }), (cluster) => restartOne(cluster, losesMinIsr));
  note('ZooKeeper mode: a stopped broker blocks the next restart until it is back in its ISRs');
}
