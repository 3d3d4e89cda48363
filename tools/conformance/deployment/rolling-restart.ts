import type { ProcessRole } from '@milena/model';
import type { Quorum } from '@milena/proto/admin/quorum';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { adminCallers } from '../harness/clients/admin-callers.ts';
import type { SparseJson } from '../harness/clients/admin-messages.ts';
import { startJoiner } from '../harness/clients/controllers.ts';
import { disksAgree } from '../harness/clients/metadata-on-disks.ts';
import { startWriters } from '../harness/clients/metadata-writers.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'no admin write fails or is lost during rolling restarts of controllers and brokers, and controller replacement';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'full';
export const timeoutMs = 300_000;

/** A controlled shutdown hands over its work, so no write waits for a session or a request to time out. */
const responseWithinMs = 5_000;

/** Describes the quorum through the admin gateway. */
function quorumOf(cluster: Cluster) {
  const gateway = cluster.ids('gateway')[0]!;
  return adminCallers['JSON over HTTP']({ http: cluster.listener('gateway', gateway, 'HTTP') })(
    'QuorumService/GetQuorum',
    {},
  );
}

/** Waits until `accepts` returns true for the quorum description. */
function untilQuorum(what: string, cluster: Cluster, accepts: (quorum: SparseJson<Quorum>) => boolean) {
  return until(what, 60_000, async () => {
    const quorum = (await quorumOf(cluster).catch(() => undefined))?.quorum;
    return quorum !== undefined && accepts(quorum) ? quorum : undefined;
  });
}

/** Waits until exactly `ids` are the voters and all have caught up. */
function untilLevel(cluster: Cluster, ids: number[]) {
  const isLevel = ({ nodeId, lag }: NonNullable<SparseJson<Quorum>['voters']>[number]) =>
    ids.includes(nodeId!) && lag !== undefined && Number(lag) < 50;
  return untilQuorum(
    `voters ${ids} to be level`,
    cluster,
    ({ voters }) => voters!.length === ids.length && voters!.every(isLevel),
  );
}

async function restartOne(cluster: Cluster, role: ProcessRole, id: number) {
  const code = await cluster.terminate(role, id, 20_000);
  expect(code === undefined || code === 0, `${role} ${id} ended with code ${code}`);
  cluster.restart(role, id);
  await cluster.isReady(role, id, 30_000);
}

async function restartControllers(cluster: Cluster, ids: number[]) {
  for (const id of ids) {
    await restartOne(cluster, 'controller', id);
    await untilLevel(cluster, ids);
  }
}

async function restartBrokers(cluster: Cluster) {
  for (const id of cluster.ids('broker')) {
    await restartOne(cluster, 'broker', id);
    await cluster.seesBrokers(cluster.ids('broker').length, 30_000);
  }
}

/** Adds a controller with a new ID and disk, then removes an old one. Returns the new voters. */
async function replace(
  cluster: Cluster,
  { old, id, voters, note }: { old: number; id: number; voters: number[]; note: Note },
) {
  const steps: string[] = [];
  const step = async <Result>(name: string, work: Promise<Result>) => {
    const started = performance.now();
    const result = await work;
    steps.push(`${name} ${((performance.now() - started) / 1000).toFixed(1)} s`);
    return result;
  };
  const bootstrap = voters.map((each) => cluster.listener('controller', each, 'CONTROLLER'));
  await step('formatted', startJoiner(cluster, { id, model: old, bootstrap }));
  const follows = ({ observers }: SparseJson<Quorum>) => observers!.some(({ nodeId }) => nodeId === id);
  await step('follows', untilQuorum(`${id} to follow`, cluster, follows));
  const at = ['--bootstrap-controller', bootstrap.join()];
  await step('added', milenaJson('quorum', 'add-controller', `${id}`, ...at));
  const wider = await step('level', untilLevel(cluster, [...voters, id]));
  const { directoryId } = wider.voters!.find(({ nodeId }) => nodeId === old)!;
  const remove = ['remove-controller', '--controller-id', `${old}`, '--controller-directory-id', directoryId!];
  await step('removed', milenaJson('quorum', ...remove, ...at));
  const left = [...voters.filter((each) => each !== old), id];
  await step('level', untilLevel(cluster, left));
  cluster.signal('controller', old, 'SIGTERM');
  await step('stopped', cluster.exited('controller', old, 20_000));
  note(`${old} replaced by ${id}: ${steps.join(', ')}`);
  return left;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 3, brokers: 3, gateways: 1 });
  const first = cluster.ids('controller');
  const gateway = cluster.ids('gateway')[0]!;
  const load = startWriters({ bootstrap: cluster.bootstrap, gateway: cluster.listener('gateway', gateway, 'HTTP') });
  const timed = async <Result>(what: string, work: () => Promise<Result>) => {
    const started = performance.now();
    const before = load.acknowledged();
    const result = await work();
    const writes = load.acknowledged().map((count, index) => count - before[index]!);
    expect(Math.min(...writes) > 0, `no write was acknowledged while ${what}: ${writes}`);
    note(
      `${what}: ${((performance.now() - started) / 1000).toFixed(1)} s, ${writes.join(' and ')} writes acknowledged`,
    );
    return result;
  };
  try {
    await untilLevel(cluster, first);
    for (const round of ['first', 'second'])
      await timed(`controllers restarted, ${round} round`, () => restartControllers(cluster, first));
    await timed('brokers restarted', () => restartBrokers(cluster));
    const voters = await timed('controllers replaced', async () => {
      let now = first;
      for (const old of first) now = await replace(cluster, { old, id: old + 10, voters: now, note });
      return now;
    });
    expect(!voters.some((id) => first.includes(id)), `old voters are left: ${voters}`);
    expect(
      cluster.configFile('controller', voters[0]!) !== cluster.configFile('controller', first[0]!),
      'the new controllers have files of their own',
    );
    const writers = await load.stop();
    for (const { name, failures, retries, acknowledged, slowestMs } of writers) {
      expect(failures.length === 0, `${name}: ${failures.length} writes failed: ${failures.slice(0, 3).join('; ')}`);
      expect(slowestMs < responseWithinMs, `${name}: a write took ${Math.round(slowestMs)} ms`);
      const summary = [...retries].map(([code, count]) => `${code} ${count}`).join(', ') || 'nothing';
      note(
        `${name}: ${acknowledged} acknowledged, slowest response after ${Math.round(slowestMs)} ms; errors before a retry: ${summary}`,
      );
    }
    const nodes = await disksAgree(cluster, voters, writers);
    note(`the disks of ${nodes} nodes agree on all of it`);
  } finally {
    await load.stop().catch(() => {});
    await cluster.stop();
  }
}
