import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { produce, readAll } from '../harness/clients/kcat.ts';
import { createTopic, milenaJson } from '../harness/cluster.ts';
import { expect } from '../harness/process.ts';

export const title =
  'librdkafka keeps its producer epoch if the broker returns NOT_ENOUGH_REPLICAS for one batch and could accept the next';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'retries';
const rounds = 8;
const recordsPerRound = 10;
const padding = 'x'.repeat(10_000);
/** The broker then pauses for about 50 ms after each batch, so min.insync.replicas usually changes between two of them. */
const quota = 'producer_byte_rate=200000';
const settings = ['enable.idempotence=true', 'batch.num.messages=1', 'retry.backoff.ms=1', 'debug=eos,msg'];

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 2, gateways: 1 });
  try {
    const { bootstrap } = cluster;
    const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
    const setMinIsr = (value: number) =>
      milenaJson('config', 'set', 'topic', topic, `min.insync.replicas=${value}`, '-b', bootstrap);
    await createTopic(bootstrap, topic, { partitions: 1, replicas: 2 });
    await milenaJson('quota', 'set', '--client-id', 'rdkafka', quota, '--admin-server', gateway);
    const stopped = cluster.ids('broker').at(-1)!;
    await cluster.terminate('broker', stopped, 30_000);
    let stdin: Writable;
    const produced = produce(bootstrap, topic, (stream) => (stdin = stream), { settings, timeoutMs: 90_000 });
    const write = async () => {
      for (let round = 0; round < rounds; round += 1) {
        await setMinIsr(2);
        stdin.write(
          Array.from({ length: recordsPerRound }, (_, index) => `${round * recordsPerRound + index}-${padding}\n`).join(
            '',
          ),
        );
        await delay(300);
        await setMinIsr(1);
        await delay(300);
      }
      stdin.end();
    };
    const [{ stderr }] = await Promise.all([produced, write()]);
    const bumps = stderr.match(/failed due to skipped sequence numbers/g)?.length ?? 0;
    expect(bumps === 0, `librdkafka bumped its epoch for ${bumps} batches`);
    const rejections = stderr.match(/Not enough in-sync replicas/g)?.length ?? 0;
    expect(rejections > 0, 'the broker rejected no batch');
    const read = (await readAll(bootstrap, topic)).map(([, , value]) => Number.parseInt(value));
    const isInOrder = read.length === rounds * recordsPerRound && read.every((number, index) => number === index);
    expect(isInOrder, `the topic has the records ${read.join(', ')}`);
    note(`${read.length} records in order, after ${rejections} rejections`);
  } finally {
    await cluster.stop();
  }
}
