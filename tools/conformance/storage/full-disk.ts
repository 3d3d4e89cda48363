import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { verifyLoad, startLoad, type Load } from '../harness/clients/load.ts';
import { createTopic, milenaJson, type Cluster } from '../harness/cluster.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { expect, run as execute, spread, until } from '../harness/process.ts';
import { mountSmallDisk } from '../harness/small-disk.ts';

export const title =
  'while the disk is full, reads, groups and topics work; writes resume when space is freed, and none is lost';
export const needs = ['kcat', 'python', 'mount'];
export const tier = 'affected';
export const timeoutMs = 180_000;
export const isQuiet = true;

const topic = 'filling';
const partitions = 2;
const diskMiB = 32;
const otherFileBytes = 6 * 1024 * 1024;
const fullWithinMs = 60_000;
const writesAgainWithinMs = 15_000;
const readWithinMs = 10_000;

/** Reads the first record repeatedly. `stop` returns the duration of each read, and throws if one failed. */
function keepReading(bootstrap: string) {
  const args = ['-b', bootstrap, '-C', '-t', topic, '-p', '0', '-o', 'beginning', '-c', '1', '-q', '-f', '%s'];
  const took: number[] = [];
  let isStopped = false;
  const reading = (async () => {
    while (!isStopped) {
      const started = performance.now();
      const { stdout } = await execute('kcat', args, { timeoutMs: readWithinMs });
      expect(stdout.startsWith('p:'), `read ${JSON.stringify(stdout)} instead of the first record`);
      took.push(performance.now() - started);
      await delay(100);
    }
  })();
  reading.catch(() => {}); // `stop` rethrows it
  return {
    async stop() {
      isStopped = true;
      await reading;
      return took;
    },
  };
}

const diskOf = async (cluster: Cluster) =>
  (await milenaJson('broker', 'list', '--bootstrap-server', cluster.bootstrap))[0]!.disk;

const countOf = (load: Load) => load.rows().filter(({ error }) => error === undefined).length;

async function untilFull(cluster: Cluster, load: Load) {
  await until('the disk to be full', fullWithinMs, async () => (await diskOf(cluster)) === 'full');
  const before = countOf(load);
  await delay(1_500);
  expect(countOf(load) === before, `records are acknowledged on a full disk: ${load.describe()}`);
}

/** Frees disk space and returns the ms until a record is acknowledged. */
async function writesAgain(load: Load, makeRoom: () => unknown) {
  const before = countOf(load);
  const started = performance.now();
  await makeRoom();
  await until('records to be acknowledged again', writesAgainWithinMs, () => countOf(load) > before);
  return Math.round(performance.now() - started);
}

/** Checks what must work on a full disk: a group consumes and commits, and a topic is created and deleted. */
async function othersGoOn(cluster: Cluster, group: string) {
  const at = ['--bootstrap-server', cluster.bootstrap];
  const member = ['-b', cluster.bootstrap, '-G', group, '-q', '-c', '100', '-X', 'auto.offset.reset=earliest', topic];
  await execute('kcat', member, { timeoutMs: 30_000 });
  const described = await milenaJson('group', 'describe', group, ...at);
  const committed = [described]
    .flat()[0]!
    .offsets.reduce((sum, each) => sum + Math.max(0, Number(each.committed ?? 0)), 0);
  expect(committed >= 100, `${committed} of 100 records read are committed`);
  await createTopic(cluster.bootstrap, `made-by-${group}`);
  await milenaJson('topic', 'delete', `made-by-${group}`, ...at);
}

export async function run(note: Note) {
  const disk = await mountSmallDisk(diskMiB);
  let cluster;
  let load: Load | undefined;
  try {
    cluster = await startCombinedNodes({ count: 1, set: { 'log.dirs': disk.directory } });
    const others = join(disk.directory, 'written-by-others');
    writeFileSync(others, Buffer.alloc(otherFileBytes));
    await createTopic(cluster.bootstrap, topic, { partitions });
    const from = { bootstrap: cluster.bootstrap, topic, partitions, directory: cluster.data };
    load = await startLoad({ ...from, rate: 200, keyBytes: 10_000 });
    await until('a first record', 15_000, () => countOf(load!) > 0);
    const reader = keepReading(cluster.bootstrap);
    await untilFull(cluster, load);
    await othersGoOn(cluster, 'while-full');
    note(`room made by others: written again after ${await writesAgain(load, () => rmSync(others))} ms`);
    await untilFull(cluster, load);
    note(`reads while the disk filled up twice: ${spread(await reader.stop())}`);
    await cluster.killAndRestart('broker', 1);
    await cluster.seesBrokers(1, 60_000);
    await othersGoOn(cluster, 'after-a-kill');
    note(`a larger disk: written again after ${await writesAgain(load, () => disk.resize(512))} ms`);
    note(verifyLoad(await load.stop(), await readAll(cluster.bootstrap, topic)));
  } finally {
    load?.kill();
    await cluster?.stop();
    await disk.remove();
  }
}
