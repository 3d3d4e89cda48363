import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { createTopic, startCluster, type Cluster } from '../harness/cluster.ts';
import { kafkaTool, messageCopier, table } from '../harness/clients/kafka-tools.ts';
import { metadataOf, produceLines, readAll, type LogRow } from '../harness/clients/kcat.ts';
import { startPipeline } from '../harness/clients/pipeline.ts';
import { expect, until, withDetails } from '../harness/process.ts';

export const title =
  'transactional pipelines of librdkafka and Java write every record exactly once while brokers are killed';
export const needs = ['kcat', 'python', 'kafkaTools'];
export const tier = 'core';
export const timeoutMs = 240_000;

const partitions = 4;
const recordsPerRound = 2_000;
/** With --rounds 10, 200,000 come through. */
const recordsPerLongRound = 20_000;
const backWithinMs = 30_000;
const throughWithinMs = 300_000;

/** Checks that the output has every input value exactly once, and no aborted record. */
function checkOutput(output: readonly LogRow[], count: number) {
  const seen = new Map<string, string>();
  for (const [partition, offset, value] of output) {
    expect(value !== 'aborted', `${partition}@${offset} was aborted and is read`);
    expect(!seen.has(value), `record ${value} stands twice: ${seen.get(value)} and ${partition}@${offset}`);
    seen.set(value, `${partition}@${offset}`);
  }
  const missing = Array.from({ length: count }, (_, index) => `${index}`).filter((value) => !seen.has(value));
  expect(missing.length === 0, `${missing.length} of ${count} records are missing: ${missing.slice(0, 5)}`);
}

async function killsUnderPipelines(cluster: Cluster, rounds: number, perRound: number) {
  const { bootstrap } = cluster;
  const pipelines: Awaited<ReturnType<typeof startPipeline>>[] = [];
  const count = rounds * perRound;
  try {
    for (const id of ['left', 'right'])
      pipelines.push(await startPipeline({ bootstrap, input: 'input', output: 'output', group: 'pipeline', id }));
    for (let round = 0; round < rounds; round += 1) {
      const lines = Array.from({ length: perRound }, (_, index) => `${round * perRound + index}\n`);
      const written = produceLines(bootstrap, 'input', lines.join(''), { batchRecords: 50 });
      await delay(500);
      const metadata = await metadataOf(bootstrap, 'output');
      const { leader } = metadata.topics[0]!.partitions[round % partitions]!;
      const victim = leader < 0 ? cluster.ids('broker')[0]! : leader;
      await cluster.kill9('broker', victim);
      await written;
      cluster.restart('broker', victim);
      for (const topic of ['input', 'output']) await cluster.inEveryIsr(topic, victim, backWithinMs);
    }
    await until('everything to come through', throughWithinMs, async () => {
      return (await readAll(bootstrap, 'output')).length >= count;
    });
    const counts = await Promise.all(pipelines.map((pipeline) => pipeline.stop()));
    checkOutput(await readAll(bootstrap, 'output'), count);
    const sum = (name: 'committed' | 'aborted') => counts.reduce((total, each) => total + each[name], 0);
    return `librdkafka: ${count} records, ${sum('committed')} transactions, ${sum('aborted')} aborted, ${rounds} kills`;
  } catch (error) {
    throw withDetails(error, pipelines.map((pipeline) => pipeline.describe()).join('\n'));
  } finally {
    for (const pipeline of pipelines) pipeline.kill();
  }
}

/** Kills brokers in turn, each after the previous one is back, until `isOver` or `most` kills. Returns the count. */
async function killInTurn(cluster: Cluster, topic: string, { most, isOver }: { most: number; isOver: () => boolean }) {
  const brokers = cluster.ids('broker');
  let kills = 0;
  while (kills < most && !isOver()) {
    const victim = brokers[kills % brokers.length]!;
    await cluster.killAndRestart('broker', victim);
    await cluster.inEveryIsr(topic, victim, backWithinMs);
    kills += 1;
  }
  return kills;
}

/** Copies each partition with a Java client, which bumps the epoch with every transaction, while brokers are killed. */
async function javaCopies(cluster: Cluster, rounds: number) {
  const { bootstrap } = cluster;
  const records = await readAll(bootstrap, 'input');
  let isOver = false;
  const copiers = Array.from({ length: partitions }, (_, partition) => {
    const count = records.filter((record) => record[0] === partition).length;
    return messageCopier(bootstrap, { input: 'input', partition, output: 'copy', count, id: `java-${partition}` });
  });
  const copying = Promise.all(copiers).finally(() => (isOver = true));
  copying.catch(() => {}); // awaited below
  await delay(2_000);
  const kills = await killInTurn(cluster, 'copy', { most: rounds, isOver: () => isOver });
  await copying;
  // EndTxn returns before the markers are written.
  await until(
    'the last transactions to be read',
    throughWithinMs,
    async () => (await readAll(bootstrap, 'copy')).length >= records.length,
  );
  checkOutput(await readAll(bootstrap, 'copy'), records.length);
  // The sticky partitioner may leave a partition empty, and its copier then commits nothing.
  const [usedPartition] = records[0]!;
  const describe = ['describe', '--transactional-id', `java-${usedPartition}`];
  const described = await kafkaTool('kafka-transactions', bootstrap, ...describe);
  expect(described.includes('CompleteCommit'), `kafka-transactions describes ${described}`);
  const listed = table(await kafkaTool('kafka-transactions', bootstrap, 'list'), 'TransactionalId');
  const ids = listed.map(({ TransactionalId: id }) => id).sort();
  expect(`${ids}` === 'java-0,java-1,java-2,java-3,left,right', `kafka-transactions lists ${ids}`);
  return `Java: ${records.length} records copied, ${kills} kills`;
}

export async function run(note: Note, { rounds: requestedRounds }: { rounds?: number } = {}) {
  const rounds = requestedRounds ?? 2;
  const records = requestedRounds === undefined ? recordsPerRound : recordsPerLongRound;
  const cluster = await startCluster({ controllers: 1, set: ['broker.session.timeout.ms=3000'] });
  try {
    for (const topic of ['input', 'output', 'copy']) {
      await createTopic(cluster.bootstrap, topic, { partitions, replicas: 3 });
    }
    note(await killsUnderPipelines(cluster, rounds, records));
    note(await javaCopies(cluster, rounds));
  } finally {
    await cluster.stop();
  }
}
