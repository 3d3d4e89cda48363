import { deepStrictEqual, equal } from 'node:assert/strict';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { milenaJson } from '../harness/cluster.ts';
import { metadataOf, partitionsOf, produceLines, readAll } from '../harness/clients/kcat.ts';
import { until } from '../harness/process.ts';

export const title =
  'a reassignment completes while a replica that stays is down, and partitions can be added during a reassignment';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const topic = 'moving';
const records = 1_000;
const boundMs = 60_000;

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 3 });
  const command = (verb: string, ...args: string[]) =>
    milenaJson('topic', verb, topic, ...args, '--bootstrap-server', cluster.bootstrap);
  const replicas = async () => {
    const partitions = await partitionsOf(cluster.bootstrap, topic);
    const ordered = partitions.sort((left, right) => left.partition - right.partition);
    return ordered.map((partition) => partition.replicas.map(({ id }) => id));
  };
  try {
    await command('create', '--partitions', '2', '--replication-factor', '2', '--config', 'min.insync.replicas=1');
    await command('reassign', '0=1,2', '1=1,2', '--wait');
    const lines = Array.from({ length: records }, (_, index) => `key-${index}:${index}\n`).join('');
    await produceLines(cluster.bootstrap, topic, (stdin) => stdin.end(lines), { isKeyed: true });
    await cluster.kill9('broker', 2);
    await until('broker 2 to be fenced', boundMs, async () => {
      const { brokers } = await metadataOf(cluster.bootstrap);
      return brokers.every(({ id }) => id !== 2);
    });

    await command('reassign', '0=1,2,3', '1=3,2', '--wait');
    await until('broker 1 to lose partition 1', boundMs, async () => (await replicas())[1]!.join() === '3,2');
    equal((await readAll(cluster.bootstrap, topic)).length, records);

    // This reassignment lowers the replication factor, so it waits for broker 2.
    await command('reassign', '0=3,2');
    await command('add-partitions', '--total', '3');
    await until('the new partition', boundMs, async () => (await replicas()).length === 3);
    const [moving, , added] = await replicas();
    deepStrictEqual(moving, [3, 2, 1]);
    deepStrictEqual(added!.sort(), [1, 3]);
  } finally {
    await cluster.stop();
  }
}
