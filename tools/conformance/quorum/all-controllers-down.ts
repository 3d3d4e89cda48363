import { fail } from 'node:assert';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { readAll, readSome } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad, type Load } from '../harness/clients/load.ts';
import { expect, until } from '../harness/process.ts';

export const title =
  'two minutes without a controller: clients continue, admin writes fail with a clear error, and the cluster recovers';
export const needs = ['kcat', 'python'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 600_000;
export const isQuiet = true;

const topic = 'orphaned';
const outageMs = 120_000;
const stopWithinMs = 10_000;

async function duringOutage(cluster: Cluster, load: Load, note: Note) {
  const before = load.rows().length;
  const started = Date.now();
  const rejection = await createTopic(cluster.bootstrap, 'impossible', { partitions: 1 }).then(
    () => fail('a topic was created without a controller'),
    (error: Error) => error.message,
  );
  expect(
    /NOT_CONTROLLER|REQUEST_TIMED_OUT|BROKER_NOT_AVAILABLE/.test(rejection),
    `creating a topic returned: ${rejection}`,
  );
  note(
    `creating a topic: ${/NOT_CONTROLLER|REQUEST_TIMED_OUT|BROKER_NOT_AVAILABLE/.exec(rejection)?.[0]} after ${Date.now() - started} ms`,
  );
  const fresh = await readSome(cluster.bootstrap, topic, 100);
  expect(fresh.length === 100, `a new client read ${fresh.length} records`);
  await delay(outageMs - (Date.now() - started));
  const leaving = cluster.ids('broker').at(-1)!;
  const stopping = Date.now();
  await cluster.terminate('broker', leaving, stopWithinMs);
  note(`broker ${leaving} stopped in ${Date.now() - stopping} ms`);
  const during = load.rows().length - before;
  expect(during > (outageMs / 1000) * 50, `only ${during} records were acknowledged in the outage`);
  return leaving;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster();
  let load: Load | undefined;
  try {
    await createTopic(cluster.bootstrap, topic, { partitions: 6, replicas: 3 });
    load = await startLoad({ bootstrap: cluster.bootstrap, topic, partitions: 6, rate: 200, directory: cluster.data });
    await until('the first acknowledgements', 10_000, () => load!.rows().length > 100);
    for (const id of cluster.ids('controller')) await cluster.kill9('controller', id);
    const left = await duringOutage(cluster, load, note);
    for (const id of cluster.ids('controller')) cluster.restart('controller', id);
    cluster.restart('broker', left);
    await cluster.activeController();
    await until('a topic to be created', 30_000, () =>
      createTopic(cluster.bootstrap, 'resumed', { partitions: 3, replicas: 3 }).then(
        () => true,
        () => undefined,
      ),
    );
    note(`broker ${left} back in every ISR after ${Math.round(await cluster.inEveryIsr(topic, left, 30_000))} ms`);
    note(verifyLoad(await load.stop(), await readAll(cluster.bootstrap, topic)));
  } finally {
    load?.kill();
    await cluster.stop();
  }
}
