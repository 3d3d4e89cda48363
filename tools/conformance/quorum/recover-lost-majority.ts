import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { untilQuorum } from '../harness/clients/controllers.ts';
import { milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { collectLogs, recover, type RecoveryPlan } from '../harness/lost-quorum.ts';
import { expect, until } from '../harness/process.ts';
import { fetchFrom } from '../harness/secured/client-security.ts';

export const title =
  'a controller without a majority never reports ready, and quorum recover restores the cluster with its topics';
export const needs = [];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;
export const isQuiet = true;

const wedgedWithinMs = 15_000;
const watchedForMs = 8_000;

/** Polls a controller's `/readyz` and records every time at which it was ready. */
function watchReadiness(cluster: Cluster, id: number) {
  const yes: string[] = [];
  let polls = 0;
  let isWatching = true;
  const watching = (async () => {
    for (; isWatching; await delay(50)) {
      if (await cluster.reportsReady('controller', id)) yes.push(new Date().toISOString());
      polls += 1;
    }
  })();
  return {
    async stop() {
      isWatching = false;
      await watching;
      return { polls, yes };
    },
  };
}

const tryCreate = (cluster: Cluster, name: string) =>
  runMilena(['topic', 'create', name, '--partitions=2', '--replication-factor=1', '-b', cluster.bootstrap], {
    anyExit: true,
    timeoutMs: 60_000,
  });

async function restarted(cluster: Cluster, id: number) {
  await cluster.terminate('controller', id, 20_000);
  cluster.restart('controller', id);
  await until(`controller ${id} to serve`, 30_000, async () => {
    const monitor = cluster.monitor('controller', id);
    const page = await fetchFrom(monitor, '/healthz', { signal: AbortSignal.timeout(2_000) }).catch(() => undefined);
    return page?.status === 200;
  });
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 3, brokers: 1 });
  let watch;
  try {
    const created = ['first', 'second', 'third'];
    for (const name of created) expect((await tryCreate(cluster, name)).code === 0, `cannot create ${name}`);
    const survivor = await cluster.activeController();
    const lost = cluster.ids('controller').filter((id) => id !== survivor);
    for (const id of lost) await cluster.kill9('controller', id);
    await until(
      'the survivor to say that it is not ready',
      wedgedWithinMs,
      async () => !(await cluster.reportsReady('controller', survivor)),
    );
    watch = watchReadiness(cluster, survivor);
    await delay(watchedForMs);
    const rejected = await tryCreate(cluster, 'wedged');
    expect(rejected.code !== 0, 'a topic was created without a majority');
    note(`without a majority: not ready, and creating says ${/[A-Z_]{6,}/.exec(rejected.stderr)?.[0]}`);

    const running = await recover(cluster, survivor, '--yes-i-accept-data-loss', 'anything');
    expect(running.code === 2, `a wrong cluster id was taken for consent: ${running.stdout}${running.stderr}`);
    await restarted(cluster, survivor);
    await delay(watchedForMs / 2);
    await cluster.terminate('controller', survivor, 20_000);
    const { polls, yes } = await watch.stop();
    expect(yes.length === 0, `a controller without a majority reported that it was ready at ${yes}`);
    note(`polled ${polls} times, before and after a restart, it never reported that it was ready`);
    const from = ['--from', ...(await collectLogs(cluster, ['broker']))];
    const shown = await recover(cluster, survivor, ...from);
    const plan: RecoveryPlan = JSON.parse(shown.stdout);
    expect(plan.done === false && plan.logs.length === 2, `the plan is ${shown.stdout}`);
    const done = await recover(cluster, survivor, ...from, '--yes-i-accept-data-loss', plan.clusterId);
    expect(done.code === 0, done.stderr);
    cluster.restart('controller', survivor);
    await untilQuorum('the survivor to lead alone', cluster, [survivor], ({ voters }) => voters.length === 1);
    await until(
      'a topic to be created again',
      30_000,
      async () => (await tryCreate(cluster, `after-${Date.now()}`)).code === 0,
    );
    const names = (await milenaJson('topic', 'list', '--bootstrap-server', cluster.bootstrap)).map(({ name }) => name);
    expect(
      created.every((name) => names.includes(name)),
      `topics are missing: ${names}`,
    );
    note(`recovered at epoch ${plan.newEpoch} with all ${created.length} topics`);

    for (const id of lost) {
      cluster.restart('controller', id);
      await cluster.isReady('controller', id, 60_000);
    }
    await untilQuorum(
      'the former voters to follow',
      cluster,
      [survivor],
      ({ voters, observers }) => voters.length === 1 && lost.every((id) => observers.some((each) => each.id === id)),
    );
    for (const id of lost) {
      const at = cluster.listener('controller', survivor, 'CONTROLLER');
      await milenaJson('quorum', 'add-controller', `${id}`, '--bootstrap-controller', at);
    }
    await untilQuorum('three voters', cluster, [survivor], ({ voters }) => voters.length === 3);
    note('the former voters followed, and vote again once added');
  } finally {
    await watch?.stop();
    await cluster.stop();
  }
}
