import { setTimeout as delay } from 'node:timers/promises';
import { readAll } from '../harness/clients/kcat.mjs';
import { milenaJson } from '../harness/cluster.mjs';
import { expect, run as runCommand } from '../harness/process.mjs';

export const title =
  'librdkafka keeps its producer epoch, and so its idempotence, when an error ends between two batches in flight';
export const needs = ['kcat'];
export const clusterKinds = ['quorum'];
export const tier = 'rotation';
export const timeoutMs = 120_000;
export const covers = ['libs/server/kafka-apis/src/records/rejected-batches.ts'];

const topic = 'retries';
const rounds = 8;
const recordsPerRound = 1_000;
/** Small batches and short pauses keep several rejected batches in flight almost all the time. */
const settings = [
  'enable.idempotence=true',
  'batch.num.messages=1',
  'sticky.partitioning.linger.ms=0',
  'retry.backoff.ms=1',
  'debug=eos',
];

export async function run(note, { startCluster }) {
  const cluster = await startCluster({ controllers: 1, brokers: 2 });
  try {
    const { bootstrap } = cluster;
    const setMinIsr = (value) =>
      milenaJson('config', 'set', 'topic', topic, `min.insync.replicas=${value}`, '-b', bootstrap);
    await milenaJson('topic', 'create', topic, '--partitions=50', '--replication-factor=2', '-b', bootstrap);
    const stopped = cluster.ids('broker').at(-1);
    cluster.signal('broker', stopped, 'SIGTERM');
    await cluster.exited('broker', stopped, 30_000);
    let stdin;
    const args = ['-b', bootstrap, '-P', '-t', topic, ...settings.flatMap((setting) => ['-X', setting])];
    const produced = runCommand('kcat', args, { input: (stream) => (stdin = stream), timeoutMs: 90_000 });
    const write = async () => {
      for (let round = 0; round < rounds; round += 1) {
        await setMinIsr(2);
        stdin.write(Array.from({ length: recordsPerRound }, (_, index) => `${round}-${index}\n`).join(''));
        await delay(300);
        await setMinIsr(1);
        await delay(300);
      }
      stdin.end();
    };
    const [{ stderr }] = await Promise.all([produced, write()]);
    const bumps = stderr.match(/failed due to skipped sequence numbers/g)?.length ?? 0;
    expect(bumps === 0, `librdkafka bumped its epoch for ${bumps} batches`);
    const values = (await readAll(bootstrap, topic)).map(([, , value]) => value);
    const distinct = new Set(values).size;
    note(`${values.length} records through ${rounds} changes of min.insync.replicas`);
    expect(
      values.length === rounds * recordsPerRound && distinct === values.length,
      `${values.length} records, ${distinct} distinct`,
    );
  } finally {
    await cluster.stop();
  }
}
