import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { createTopic, type Cluster } from '../harness/cluster.ts';
import { kafkaTool } from '../harness/clients/kafka-tools.ts';
import { produceLines, readAll } from '../harness/clients/kcat.ts';
import { startWordCounter } from '../harness/clients/word-counter.ts';
import { expect, until, withDetails } from '../harness/process.ts';

export const title = 'Kafka Streams counts and joins exactly once while its instances and a broker are killed';
export const needs = ['kcat', 'kafkaStreams', 'kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 420_000;

const partitions = 2;
const linesPerRound = 300;
const words = ['ash', 'birch', 'cedar', 'elm', 'fir', 'hazel'];
const countedWithinMs = 120_000;
const streamsSettings = ['session.timeout.ms=6000', 'heartbeat.interval.ms=1000'].flatMap((each) => [
  each,
  `min.${each}`,
]);
const settings = [
  'broker.session.timeout.ms=3000',
  'group.initial.rebalance.delay.ms=0',
  'group.streams.initial.rebalance.delay.ms=0',
  'group.streams.num.standby.replicas=1',
  ...streamsSettings.map((each) => `group.streams.${each}`),
];

async function createTopics(bootstrap: string, application: string) {
  const policies = { lines: 'delete', counts: 'delete', centuries: 'delete', described: 'delete' };
  for (const [topic, policy] of Object.entries({ ...policies, colours: 'compact', shapes: 'compact' })) {
    await createTopic(bootstrap, `${application}-${topic}`, {
      partitions,
      replicas: 3,
      configs: [`cleanup.policy=${policy}`],
    });
  }
  for (const table of ['colours', 'shapes']) {
    const rows = words.map((word) => `${word}:${word}'s\n`).join('');
    await produceLines(bootstrap, `${application}-${table}`, rows, { isKeyed: true });
  }
}

/** Checks that the topic has the counts 1 to `count` exactly once for each word. */
function checkCounts(topic: string, rows: string[], count: number) {
  const seen = new Set(rows);
  expect(seen.size === rows.length, `${topic}: ${rows.length - seen.size} of ${rows.length} numbers stand twice`);
  const expected = words.flatMap((word) => Array.from({ length: count }, (_, index) => `${word} ${index + 1}`));
  const missing = expected.filter((row) => !seen.has(row));
  expect(missing.length === 0, `${topic}: ${missing.length} numbers are missing: ${missing.slice(0, 5)}`);
  expect(seen.size === expected.length, `${topic}: ${seen.size - expected.length} numbers were never counted`);
}

/** Starts, stops and kills two instances and a broker, and counts more lines after each change. */
async function countThrough(cluster: Cluster, protocol: string) {
  const { bootstrap, data } = cluster;
  const application = `${protocol}-words`;
  await createTopics(bootstrap, application);
  const start = (name: string) =>
    startWordCounter({ bootstrap, protocol, application, directory: join(data, application, name) });
  const read = async (topic: string) =>
    (await readAll(bootstrap, `${application}-${topic}`)).map(([, , value]) => value);
  let count = 0;
  const write = async () => {
    count += linesPerRound;
    await produceLines(bootstrap, `${application}-lines`, `${words.join(' ')}\n`.repeat(linesPerRound), {
      batchRecords: 50,
    });
  };
  const everythingIsCounted = () =>
    until(`${protocol}: ${count} of each word`, countedWithinMs, async () => {
      for (const topic of ['counts', 'centuries', 'described'])
        if ((await read(topic)).length < count * words.length) return false;
      return true;
    });
  const first = start('first');
  const instances = [first];
  try {
    await write();
    await everythingIsCounted();
    const second = start('second');
    instances.push(second);
    await second.isRunning();
    const victim = cluster.ids('broker')[0]!;
    const written = write();
    await cluster.kill9('broker', victim);
    await written;
    await everythingIsCounted();
    cluster.restart('broker', victim);
    first.kill();
    await write();
    await everythingIsCounted();
    const third = start('first');
    instances.push(third);
    await third.isRunning();
    await second.stop();
    await write();
    await everythingIsCounted();
    await third.stop();
    for (const topic of ['counts', 'centuries']) checkCounts(topic, await read(topic), count);
    const described = await read('described');
    const right = described.filter((row) => words.some((word) => row === `${word}'s ${word}'s`));
    expect(right.length === count * words.length, `${right.length} of ${described.length} joined rows are right`);
  } catch (error) {
    throw withDetails(error, instances.map((instance) => instance.describe()).join('\n---\n'));
  } finally {
    for (const instance of instances) instance.kill();
  }
  return `${protocol}: ${count * words.length} words counted in two stores and joined with two tables`;
}

/** Describes the empty streams group with kafka-streams-groups, then deletes it. */
async function describeAndDelete({ bootstrap }: Cluster) {
  const group = ['--group', 'streams-words'];
  const described = await kafkaTool('kafka-streams-groups', bootstrap, '--describe', ...group, '--state');
  expect(/streams-words .*sticky +Empty +0/.test(described), `kafka-streams-groups describes ${described}`);
  await kafkaTool('kafka-streams-groups', bootstrap, '--delete', ...group);
  const left = await kafkaTool('kafka-streams-groups', bootstrap, '--list');
  expect(!left.includes('streams-words'), `kafka-streams-groups still lists ${left}`);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, set: settings });
  try {
    for (const protocol of ['classic', 'streams']) note(await countThrough(cluster, protocol));
    await describeAndDelete(cluster);
  } finally {
    await cluster.stop();
  }
}
