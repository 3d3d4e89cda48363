import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { batchesIn, flip } from '../harness/bit-rot/segment-bytes.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produce } from '../harness/clients/kcat.ts';
import { createTopic, runMilena, type Cluster } from '../harness/cluster.ts';
import { watchPeakMemory } from '../harness/footprint.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';

export const title =
  'a record of 90 MB costs its leader and its followers at most twice its size, also with consumers and a scan';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'large';
const RECORD_BYTES = 90_000_000;
const RECORDS = 2;
const CONSUMERS = 3;

interface Limit {
  readonly what: string;
  readonly factor: number;
}

/** Runs `work`, and fails if it raises the peak memory of a broker by more than `factor` times the size of a record. */
async function withinMemory(cluster: Cluster, note: Note, { what, factor }: Limit, work: () => Promise<unknown>) {
  const brokers = cluster.ids('broker').map((id) => ({ id, grownMib: watchPeakMemory(cluster.pid('broker', id)) }));
  await work();
  const peaks = brokers.map(({ id, grownMib }) => ({ id, mib: Math.round(grownMib()) }));
  const report = peaks.map(({ id, mib }) => `broker ${id} by ${mib} MiB`).join(', ');
  note(`${what} raised the peak memory of ${report}`);
  const isWithin = peaks.every(({ mib }) => mib * 2 ** 20 <= factor * RECORD_BYTES);
  expect(isWithin, `${what} raised a peak by more than ${factor} times the record's size: ${report}`);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 3, gateways: 1 });
  const { bootstrap } = cluster;
  const settings = ['acks=all', 'message.max.bytes=100000000'];
  async function consume() {
    const flags = ['-o', '1', '-c', `${RECORDS}`, '-q', '-f', '%S\n', '-X', 'check.crcs=true'];
    const { stdout } = await runCommand('kcat', ['-b', bootstrap, '-C', '-t', topic, ...flags], { timeoutMs: 90_000 });
    expect(stdout === `${RECORD_BYTES}\n`.repeat(RECORDS), `a consumer got records of these sizes: ${stdout}`);
  }
  try {
    const configs = ['max.message.bytes=100000000', 'min.insync.replicas=3'];
    await createTopic(bootstrap, topic, { partitions: 1, replicas: 3, configs });
    await produce(bootstrap, topic, 'small\n', { settings });
    // kcat sends a file as one record.
    const file = join(cluster.data, 'value');
    writeFileSync(file, Buffer.alloc(RECORD_BYTES, 'a large record'));
    await withinMemory(cluster, note, { what: 'producing and consuming', factor: 2 }, async () => {
      // The second record shows memory that the first has left behind.
      for (let count = 0; count < RECORDS; count += 1)
        await produce(bootstrap, topic, undefined, { settings, flags: [file], timeoutMs: 90_000 });
      await Promise.all(Array.from({ length: CONSUMERS }, consume));
    });
    const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
    const verify = async () =>
      (await runMilena(['topic', 'verify', topic, '--admin-server', gateway], { anyExit: true })).code;
    await withinMemory(cluster, note, { what: 'a scan', factor: 1 }, async () =>
      expect((await verify()) === 0, 'the topic is not intact'),
    );
    flip(batchesIn(join(cluster.data, 'broker-2', `${topic}-0`))[1]!, RECORD_BYTES / 2, 1);
    // The copy travels in one gRPC message, which both sides copy.
    await withinMemory(cluster, note, { what: 'a repair', factor: 6 }, async () => {
      expect((await verify()) !== 0, 'the scan has missed a flipped bit');
      await until('the repair', 90_000, async () => (await verify()) === 0);
    });
  } finally {
    await cluster.stop();
  }
}
