import { deepStrictEqual } from 'node:assert';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { batchesIn, flip, HEADER_BYTES } from '../harness/bit-rot/segment-bytes.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { CliOutputs } from '../harness/clients/cli-outputs.ts';
import { produce } from '../harness/clients/kcat.ts';
import { createTopic, milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { RecordingKafkaClient } from '../harness/differential/kafka-protocol/recording-kafka-client.ts';
import { expect, run as runTool, until } from '../harness/process.ts';

export const title =
  'after a flipped bit in the only copy of each internal topic and of an ordinary one, milena topic discard-corrupt restores service';
export const needs = ['kcat', 'rawClient'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const TOPICS = ['__consumer_offsets', '__transaction_state', '__share_group_state', 'orders'];
const COORDINATOR_LOAD_IN_PROGRESS = 14;
const set = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'].map(
  (prefix) => `${prefix}.num.partitions=1`,
);

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, gateways: 1, set });
  try {
    const id = cluster.ids('broker')[0]!;
    await fill(cluster);
    await cluster.terminate('broker', id, 30_000);
    const directory = join(cluster.data, `broker-${id}`);
    for (const topic of TOPICS) flip(batchesIn(join(directory, `${topic}-0`))[0]!, HEADER_BYTES + 6, 1);
    destroyMarker(join(directory, 'ledger-0'));
    // With these caches, the coordinators would not read the start of their logs.
    for (const cache of ['.coordinator-state', '.transaction-state', '.share-state'])
      rmSync(join(directory, cache), { recursive: true, force: true });
    cluster.restart('broker', id);
    await cluster.isReady('broker', id, 60_000);
    await until('health to point to the command', 30_000, async () =>
      (await admin(cluster, 'cluster', 'health')).stdout.includes('milena topic discard-corrupt'),
    );
    const { ErrorCode } = await request(cluster, 'OffsetFetch', 7, { Group: 'billing', Topics: null });
    expect(ErrorCode === COORDINATOR_LOAD_IN_PROGRESS, `the corrupt record was skipped: error ${ErrorCode}`);
    for (const topic of TOPICS) await discard(cluster, topic);
    await expectTransactionToEnd(cluster);
    await expectService(cluster);
    note(`discarded one batch in each of ${TOPICS.join(', ')}`);
  } finally {
    await cluster.stop();
  }
}

function admin(cluster: Cluster, ...args: string[]) {
  const gateway = cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC');
  return runMilena([...args, '--admin-server', gateway], { anyExit: true });
}

async function request<Api extends string>(cluster: Cluster, api: Api, version: number, body: object) {
  const client = new RecordingKafkaClient(cluster.bootstrap, '');
  try {
    return await client.request(api, version, body);
  } finally {
    client.close();
  }
}

/** Writes at least two records for each key of the internal topics, so that the first one is overwritten. */
async function fill(cluster: Cluster) {
  await createTopic(cluster.bootstrap, 'orders', { partitions: 1 });
  await produce(cluster.bootstrap, 'orders', 'lost\n');
  await produce(cluster.bootstrap, 'orders', 'before\n', { settings: ['transactional.id=shop'] });
  // The second record closes the segment of the commit marker.
  await createTopic(cluster.bootstrap, 'ledger', { partitions: 1, configs: ['segment.ms=1'] });
  await produce(cluster.bootstrap, 'ledger', 'undecided\n', { settings: ['transactional.id=bank'] });
  await until('the commit marker', 30_000, async () => (await readCommitted(cluster, 'ledger')) === 'undecided\n');
  await produce(cluster.bootstrap, 'ledger', 'later\n');
  for (const offset of [0, 1]) {
    await milenaJson('group', 'reset-offsets', 'billing', 'orders', '--to', `${offset}`, '-b', cluster.bootstrap);
    const Topics = [{ Topic: 'orders', Partitions: [{ Partition: 0, StartOffset: offset }] }];
    await until('the offset of the share group to be set', 30_000, async () => {
      return (await request(cluster, 'AlterShareGroupOffsets', 0, { GroupID: 'jobs', Topics })).ErrorCode === 0;
    });
  }
}

/** Leaves nothing that shows the end of the transaction: neither its marker nor a producer snapshot. */
function destroyMarker(directory: string) {
  const { path, position, bytes } = batchesIn(directory)[1]!;
  writeFileSync(path, readFileSync(path).fill(0, position, position + bytes.length));
  for (const name of readdirSync(directory)) if (name.endsWith('.snapshot')) rmSync(join(directory, name));
}

async function readCommitted(cluster: Cluster, topic: string) {
  return (await runTool('kcat', ['-b', cluster.bootstrap, '-C', '-t', topic, '-e', '-q'])).stdout;
}

async function expectTransactionToEnd(cluster: Cluster) {
  await admin(cluster, 'topic', 'verify', 'ledger');
  const { stderr } = await admin(cluster, 'topic', 'discard-corrupt', 'ledger', '--partition', '0');
  expect(stderr.includes('offset 0 has no marker, and was aborted'), `discard-corrupt ledger: ${stderr}`);
  deepStrictEqual(await readCommitted(cluster, 'ledger'), 'later\n');
}

/** Follows the steps of docs/operate/data-corruption.md. */
async function discard(cluster: Cluster, topic: string) {
  const verify = async () => (await admin(cluster, 'topic', 'verify', topic, '--partition', '0')).code;
  expect((await verify()) === 4, `verify did not find the corruption in ${topic}`);
  for (const flags of [['--dry-run'], []]) {
    const args = ['topic', 'discard-corrupt', topic, '--partition', '0', '-o', 'json', ...flags];
    const { code, stdout, stderr } = await admin(cluster, ...args);
    expect(code === 0, `discard-corrupt ${topic}: ${stderr}`);
    const ranges: CliOutputs['topic discard-corrupt'] = JSON.parse(stdout);
    const ends = ranges.flatMap(({ lost }) => lost.map(({ endOffset }) => Number(endOffset)));
    deepStrictEqual(ends, [1], `the lost offsets of ${topic}: ${stdout}`);
  }
  expect((await verify()) === 0, `${topic} is still corrupt`);
}

async function expectService(cluster: Cluster) {
  for (const group of ['billing', 'jobs']) {
    await until(`group ${group} to have its latest offset`, 30_000, async () => {
      const described = await milenaJson('group', 'describe', group, '-b', cluster.bootstrap).catch(() => []);
      return described[0]?.offsets[0]?.committed === 1;
    });
  }
  await produce(cluster.bootstrap, 'orders', 'after\n', { settings: ['transactional.id=shop'] });
  await until('the intact records to be readable', 30_000, async () => {
    return (await readCommitted(cluster, 'orders')) === 'before\nafter\n';
  });
  const { stdout } = await admin(cluster, 'cluster', 'health');
  expect(!stdout.includes('corrupt'), `health still reports corruption: ${stdout}`);
}
