import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { batchesIn, flip } from '../harness/bit-rot/segment-bytes.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { partitionsOf, produce, produceLines, readAll } from '../harness/clients/kcat.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title = 'a corrupt leader hands over its leadership only after a paused follower has its acks=1 records';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 150_000;
export const isQuiet = true;

const topic = 'corrupt-leader';
const withinMs = 60_000;
const segmentMs = 500;

const leaderOf = async (bootstrap: string) => (await partitionsOf(bootstrap, topic))[0]!.leader;

async function loseNothing(cluster: Cluster) {
  await createTopic(cluster.bootstrap, topic, { partitions: 1, replicas: 2, configs: [`segment.ms=${segmentMs}`] });
  await produceLines(cluster.bootstrap, topic, 'closed segment\n');
  await pause(2 * segmentMs);
  await produceLines(cluster.bootstrap, topic, 'next segment\n');
  const leader = await leaderOf(cluster.bootstrap);
  const follower = cluster.ids('broker').find((id) => id !== leader)!;
  const bootstrap = cluster.listener('broker', leader, 'PLAINTEXT');
  cluster.signal('broker', follower, 'SIGSTOP');
  try {
    // The fetch that the follower has in flight still gets the first record.
    for (const input of ['first\n', 'second\n']) await produce(bootstrap, topic, input, { settings: ['acks=1'] });
    flip(batchesIn(join(cluster.data, `broker-${leader}`, `${topic}-0`))[0]!, 70, 1);
    await until('the scrubber to find the corruption', withinMs, () =>
      Buffer.concat(cluster.errors).includes('found corrupt range'),
    );
    await pause(1_000);
  } finally {
    cluster.signal('broker', follower, 'SIGCONT');
  }
  await until('the follower to lead', withinMs, async () => (await leaderOf(bootstrap)) === follower);
  await produceLines(cluster.bootstrap, topic, 'last\n');
  const values = (await readAll(cluster.bootstrap, topic)).map((row) => row[2]).join();
  expect(values === 'closed segment,next segment,first,second,last', `the topic has only: ${values}`);
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({
    controllers: 1,
    brokers: 2,
    readyWithinMs: 120_000,
    // The paused follower must stay in the ISR, as it does in Kafka for nine seconds.
    set: ['broker.fast.fencing.timeout.ms=0', 'broker.session.timeout.ms=30000', 'log.scrubber.interval.ms=1000'],
  });
  try {
    await loseNothing(cluster);
  } finally {
    await cluster.stop();
  }
}
