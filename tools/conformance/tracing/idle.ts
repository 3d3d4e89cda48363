import { setTimeout as sleep } from 'node:timers/promises';
import { withBrowser } from '../harness/browser.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startMember } from '../harness/clients/group-member.ts';
import { startKazoo } from '../harness/clients/kazoo.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { consoleUrl } from '../harness/console/admin-calls.ts';
import { expect, until } from '../harness/process.ts';
import type { Jaeger } from '../harness/tracing/jaeger.ts';
import { ROLES, withTracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title =
  'an idle cluster with a ZooKeeper client, a consumer group member and an open console makes no spans';
export const needs = ['kcat', 'python', 'chromium', 'jaeger'];
export const tier = 'full';
export const timeoutMs = 180_000;

const topic = 'idle';
/** The brief window holds two no-op records and several session renewals. `long` applies with --rounds. */
const windowMs = { brief: 12_000, long: 60_000 };
/** The setup is over when no span has started for this long. It also exceeds the delay of the export. */
const quietMs = 2_000;

/** The spans of all services that started at `sinceMs`, a wall-clock time, or later. */
async function spansSince(jaeger: Jaeger, sinceMs: number) {
  const traces = await Promise.all(ROLES.map((role) => jaeger.find(role)));
  const spans = new Map(traces.flat(2).map((span) => [span.id, span]));
  return [...spans.values()].filter(({ startMs }) => startMs >= sinceMs);
}

async function expectSilence(jaeger: Jaeger, durationMs: number, note: Note) {
  const ofSetup = await spansSince(jaeger, 0);
  expect(ofSetup.length > 0, 'Jaeger has no spans of the setup, so the nodes export nothing');
  // A cluster that never becomes quiet fails below, with a list of its spans.
  const isQuiet = async () => (await spansSince(jaeger, Date.now() - quietMs)).length === 0;
  await until('the setup to end', 15_000, isQuiet).catch(() => {});
  const sinceMs = Date.now();
  await sleep(durationMs + quietMs);
  const spans = await spansSince(jaeger, sinceMs);
  const kinds = Map.groupBy(spans, ({ service, operation }) => `${service}: ${operation}`);
  const list = [...kinds].map(([kind, { length }]) => `${length} x ${kind}`).join('\n');
  expect(spans.length === 0, `the idle cluster made ${spans.length} spans:\n${list}`);
  note(`0 spans in ${durationMs / 1000} s, after ${ofSetup.length} spans of the setup`);
}

/** Runs `work` while the console's Overview page is open, and fails if the page did not poll meanwhile. */
function withOpenConsole(cluster: Cluster, work: () => Promise<void>) {
  return withBrowser(async (browser) => {
    const page = await browser.newPage();
    await page.goto(consoleUrl(cluster));
    await page.locator('h1').waitFor();
    let lastCallMs = 0;
    page.on('request', (request) => request.url().includes('/milena.admin.') && (lastCallMs = Date.now()));
    await work();
    expect(Date.now() - lastCallMs < windowMs.brief, 'the console did not poll');
  });
}

export const run = (note: Note, { rounds }: CaseContext) =>
  withTracedCluster(
    { gateways: 1, shims: 1, registries: 1, set: ['group.initial.rebalance.delay.ms=0'] },
    async ({ cluster, jaeger }) => {
      const { bootstrap } = cluster;
      await createTopic(bootstrap, topic, { partitions: 1, replicas: 3 });
      const session = await startKazoo(cluster.listener('zookeeper', cluster.ids('zookeeper')[0]!, 'ZOOKEEPER'));
      const member = startMember('kcat', { bootstrap, topic, group: 'idle' });
      try {
        // The topic stays empty, because the member would commit the offset of a record seconds later.
        await until('the member to be assigned the partition', 60_000, () => member.assigned.length === 1);
        const durationMs = rounds === undefined ? windowMs.brief : windowMs.long;
        await withOpenConsole(cluster, () => expectSilence(jaeger, durationMs, note));
        expect(member.ended === undefined && member.assigned.length === 1, 'the member has left its group');
        await session.result('children', '/brokers/ids');
      } finally {
        member.kill();
        session.kill();
      }
    },
  );
