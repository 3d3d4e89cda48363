import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gatewayCaller } from '../harness/admin-api-page/run-section.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { partitionsOf } from '../harness/clients/kcat.ts';
import { startLineProducer } from '../harness/clients/line-producer.ts';
import type { Cluster } from '../harness/cluster.ts';
import { python } from '../harness/prerequisites.ts';
import { expect, until } from '../harness/process.ts';
import { readCommitted } from '../harness/tiered-storage/read-committed.ts';
import { startDirectoryStore } from '../harness/tiered-storage/test-store.ts';
import { createTieredTopic } from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'with follower.fetch.last.tiered.offset.enable, a new replica copies only the tail, then leads and serves committed records from offset 0';
export const needs = ['kcat', 'python'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'ledger';
const boundMs = 60_000;
/** About 0.7 MB each, so that most transactions span two segments. Every third one is aborted. */
const RECORDS = 700;
const TRANSACTIONS_BEFORE_MOVE = 15;
const isAborted = (number: number) => number % 3 === 1;

async function transact(writer: ReturnType<typeof startLineProducer>, number: number) {
  const outcome = await writer.send(number, RECORDS, isAborted(number) ? 'abort' : 'commit');
  expect(outcome === (isAborted(number) ? 'aborted' : 'committed'), `transaction ${number} is ${outcome}`);
}

async function partitionOf(cluster: Cluster) {
  const { leader, replicas } = (await partitionsOf(cluster.bootstrap, topic))[0]!;
  return { leader, replicas: replicas.map(({ id }) => id) };
}

/** The sizes of a broker's segments, oldest first. */
function segmentSizes(cluster: Cluster, id: number) {
  const paths = globSync(join(cluster.data, `broker-${id}`, `${topic}-0`, '*.log'));
  return paths.sort().map((path) => statSync(path).size);
}

/** Adds the fourth broker as a replica, checks what it has copied, and returns its id. */
async function addReplica(note: Note, cluster: Cluster) {
  const { leader, replicas } = await partitionOf(cluster);
  const added = cluster.ids('broker').find((id) => !replicas.includes(id))!;
  const sizes = segmentSizes(cluster, leader);
  const tail = sizes.at(-1);
  expect(sizes.length > 8, `the leader has only ${sizes.length} segments`);
  const setReplicationFactor = (validateOnly: boolean) =>
    gatewayCaller(cluster)('TopicService/SetReplicationFactor', {
      name: `topics/${topic}`,
      replicationFactor: 4,
      validateOnly,
    });
  const isUploaded = async () => Number((await setReplicationFactor(true)).plan!.sizeBytes) === tail;
  await until(`a plan to copy only the ${tail} bytes of the active segment`, boundMs, isUploaded);
  await setReplicationFactor(false);
  await cluster.inEveryIsr(topic, added, boundMs);
  const copied = segmentSizes(cluster, added);
  expect(`${copied}` === `${tail}`, `broker ${added} has segments of ${copied} bytes, and the leader of ${sizes}`);
  note(`broker ${added} copied ${tail} bytes, the last of the leader's ${sizes.length} segments`);
  return added;
}

/** Moves the leadership to a broker by putting the others into maintenance mode. */
async function makeLeader(cluster: Cluster, id: number) {
  const nodeIds = cluster.ids('broker').filter((each) => each !== id);
  await gatewayCaller(cluster)('BrokerService/StartBrokerMaintenance', { nodeIds });
  await until(`broker ${id} to lead`, boundMs, async () => (await partitionOf(cluster)).leader === id);
}

async function expectCommitted(cluster: Cluster, count: number) {
  const numbers = Array.from({ length: count }, (_, number) => number).filter((number) => !isAborted(number));
  const expected = numbers.flatMap((number) => Array.from({ length: RECORDS }, (_, index) => `${number}:${index}`));
  let keys: string[] = [];
  // The last marker is written after the commit has returned.
  await until(`${expected.length} committed records`, boundMs, async () => {
    keys = [];
    await readCommitted('librdkafka', { bootstrap: cluster.bootstrap, topic }, ({ key }) => keys.push(key));
    return keys.length >= expected.length;
  });
  expect(
    `${keys}` === `${expected}`,
    `read ${keys.length} records, which are not the ${expected.length} committed ones`,
  );
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const store = startDirectoryStore();
  let cluster, writer;
  try {
    // A recovery point would upload the tail too.
    const set = ['follower.fetch.last.tiered.offset.enable=true', 'remote.log.backup.interval.ms=-1'];
    cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 4, gateways: 1, set }));
    // The leader retains everything, so nothing forces the new replica to skip a record.
    await createTieredTopic(cluster, topic, { configs: { 'local.retention.bytes': -2 } });
    const script = join(import.meta.dirname, '..', 'harness', 'tiered-storage', 'transaction_writer.py');
    writer = startLineProducer('writer', python(), [script, cluster.bootstrap, topic, 'writer', '1', '1000']);
    for (let number = 0; number < TRANSACTIONS_BEFORE_MOVE; number += 1) await transact(writer, number);
    await expectCommitted(cluster, TRANSACTIONS_BEFORE_MOVE);
    await makeLeader(cluster, await addReplica(note, cluster));
    // The same producer continues its sequence on the new leader.
    for (const more of [0, 1, 2]) await transact(writer, TRANSACTIONS_BEFORE_MOVE + more);
    await expectCommitted(cluster, TRANSACTIONS_BEFORE_MOVE + 3);
  } finally {
    writer?.stop();
    await cluster?.stop();
    await store.stop();
  }
}
