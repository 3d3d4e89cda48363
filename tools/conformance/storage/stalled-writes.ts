import { readdirSync } from 'node:fs';
import { addLogDirectory } from '../harness/add-log-directory.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { FailingDisk } from '../harness/clients/failing-disk.ts';
import { partitionsOf, produce, readAll } from '../harness/clients/kcat.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { expect, median, until } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title = 'stalled syncs in one log directory do not delay another';
export const needs = ['kcat', 'failingDisk'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'spread';
/** The stalled directory gets half of the partitions, which is more than the broker has threads. */
const partitions = 40;
const boundMs = 30_000;
/** Longer than a broker's session, so that a broker without heartbeats would be fenced. */
const stalledMs = 10_000;

/** Produces `count` records with different keys and acks=all; resolves when all are acknowledged. */
function produceKeys(cluster: Cluster, count: number, ...options: string[]) {
  const lines = Array.from({ length: count }, (_, index) => `${index}:value\n`).join('');
  const flags = ['-K', ':', ...options];
  return produce(cluster.bootstrap, topic, lines, {
    settings: ['enable.idempotence=true'],
    flags,
    timeoutMs: boundMs * 2,
  });
}

async function ledBy(cluster: Cluster, id: number) {
  return (await partitionsOf(cluster.bootstrap, topic))
    .filter(({ leader }) => leader === id)
    .map(({ partition }) => partition);
}

/** `slow` is the log directory of broker `id` whose disk stalls. */
interface Setting {
  cluster: Cluster;
  disk: FailingDisk;
  id: number;
  slow: string;
  note: Note;
}

/** Returns the number of records that it produced. */
async function stallSyncs({ cluster, disk, id, slow, note }: Setting) {
  const led = await ledBy(cluster, id);
  const healthy = led.find((partition) => !readdirSync(slow).includes(`${topic}-${partition}`));
  expect(healthy !== undefined, `broker ${id} leads no partition in its first log directory`);
  disk.fail('hang', `${slow}/`);
  const stalled = produceKeys(cluster, 400);
  stalled.catch(() => undefined);
  await until('syncs to stall', boundMs, async () => disk.calls().length >= 4);
  const latencies = [];
  for (const end = performance.now() + stalledMs; performance.now() < end;) {
    const began = performance.now();
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise((resolve) => (timer = setTimeout(resolve, stalledMs, 'late')));
    const outcome = await Promise.race([produceKeys(cluster, 1, '-p', `${healthy}`), late]);
    clearTimeout(timer);
    expect(outcome !== 'late', `a record for the healthy directory waited for ${disk.calls().length} stalled syncs`);
    latencies.push(performance.now() - began);
  }
  expect((await ledBy(cluster, id)).length === led.length, `broker ${id} lost leaderships`);
  const [middle, slowest] = [median(latencies), Math.max(...latencies)].map(Math.round);
  note(
    `${disk.calls().length} stalled syncs; kcat wrote to the other directory in ${middle} ms, at most ${slowest} ms`,
  );
  disk.heal();
  await stalled;
  return 400 + latencies.length;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const disk = new FailingDisk();
  const slow = temporaryDirectory('milena-conformance');
  const cluster = await startCluster({ controllers: 1, brokers: 3, env: disk.environment });
  try {
    const id = cluster.ids('broker')[0]!;
    await addLogDirectory(cluster, id, slow);
    await createTopic(cluster.bootstrap, topic, {
      partitions,
      replicas: 3,
      configs: ['flush.messages=1', 'min.insync.replicas=2'],
    });
    await produceKeys(cluster, 400);
    const setting = { cluster, disk, id, slow, note };
    const produced = 400 + (await stallSyncs(setting));
    const { length } = await readAll(cluster.bootstrap, topic);
    expect(length === produced, `${produced} records were acknowledged, and the topic has ${length}`);
  } finally {
    disk.remove();
    await cluster.stop();
  }
}
