import { join } from 'node:path';
import type { Note } from '../harness/case-context.ts';
import { partitionsOf, readAll } from '../harness/clients/kcat.ts';
import { startLoad, type Load } from '../harness/clients/load.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { startCombinedNodes } from '../harness/combined-nodes.ts';
import { mountFreezableDisk } from '../harness/freezable-disk.ts';
import { expect, run as runProgram, until } from '../harness/process.ts';

export const title =
  'clients fail over from a broker,controller node while its only disk is frozen, and no record is duplicated';
export const needs = ['kcat', 'python', 'ext4'];
export const tier = 'affected';
export const timeoutMs = 300_000;

type Disk = Awaited<ReturnType<typeof mountFreezableDisk>>;

const topic = 'orders';
const partitions = 3;
const rate = 200;
const id = 1;
/** Below the request timeout of the load, after which it would look for another leader by itself. */
const failoverMsMax = 50_000;
const boundMs = 90_000;

/** Freezes the disk until the node names other leaders, and they have acknowledged later records of every partition. */
function freeze(cluster: Cluster, disk: Disk, load: Load, note: Note) {
  const address = cluster.listener('broker', id, 'PLAINTEXT');
  return disk.whileFrozen(async () => {
    const beganMs = performance.now();
    const elapsed = () => `${Math.round(performance.now() - beganMs)} ms`;
    await until(`node ${id} to name other leaders`, failoverMsMax, async () =>
      (await partitionsOf(address, topic)).every(({ leader }) => leader >= 0 && leader !== id),
    );
    note(`node ${id} names the new leader after ${elapsed()}`);
    // The clock of the load.
    const sinceMs = Number(process.hrtime.bigint()) / 1e6;
    await until('the producer to resume on every partition', failoverMsMax, () => {
      const later = load.rows().filter(({ sent, error }) => sent > sinceMs && error === undefined);
      return new Set(later.map(({ partition }) => partition)).size === partitions;
    });
    note(`the producer has resumed after ${elapsed()}`);
    // kcat never reaches the end of a partition that is being written, so it waits for one new record instead.
    for (let partition = 0; partition < partitions; partition += 1) {
      const next = ['-C', '-t', topic, '-p', `${partition}`, '-o', 'end', '-c', '1'];
      await runProgram('kcat', ['-b', address, ...next], { timeoutMs: failoverMsMax });
    }
    note(`a consumer that bootstraps from node ${id} has read each partition after ${elapsed()}`);
  });
}

export async function run(note: Note) {
  const disk = await mountFreezableDisk('ext4', 1_024);
  let cluster: Cluster | undefined;
  let load: Load | undefined;
  try {
    cluster = await startCombinedNodes({
      set: (properties) =>
        properties['node.id'] === `${id}` ? { ...properties, 'log.dirs': join(disk.directory, 'data') } : properties,
    });
    const { bootstrap, data: directory } = cluster;
    await createTopic(bootstrap, topic, { partitions, replicas: 3, configs: ['min.insync.replicas=2'] });
    // Without idempotence, which is off by default in librdkafka, a failed request whose records stay is a duplicate.
    const set = {
      'enable.idempotence': false,
      'max.in.flight': 1_000,
      'request.timeout.ms': 120_000,
      'socket.timeout.ms': 120_000,
    };
    const started = (load = await startLoad({ bootstrap, topic, partitions, rate, set, directory }));
    await until('the first writes', boundMs, () => started.rows().length > rate);
    const leads = (await partitionsOf(bootstrap, topic)).some(({ leader }) => leader === id);
    expect(leads, `node ${id} leads no partition`);
    await freeze(cluster, disk, load, note);
    await until(`node ${id} to be in every ISR`, boundMs, async () =>
      (await partitionsOf(bootstrap, topic)).every(({ isrs }) => isrs.length === 3),
    );
    const rows = await load.stop();
    const log = await readAll(bootstrap, topic);
    const values = new Set(log.map(([, , value]) => value));
    note(`${rows.length} records produced, ${log.length - values.size} duplicated`);
    expect(values.size === log.length, `${log.length - values.size} records are duplicated`);
    const lost = rows.filter(({ error, value }) => error === undefined && !values.has(value));
    expect(lost.length === 0, `${lost.length} acknowledged records are lost`);
  } finally {
    load?.kill();
    await cluster?.stop();
    await disk.remove();
  }
}
