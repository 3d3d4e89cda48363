import { equal } from 'node:assert/strict';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { startLineProducer } from '../harness/clients/line-producer.ts';
import { createTopic } from '../harness/cluster.ts';
import { python } from '../harness/prerequisites.ts';
import { run as runCommand } from '../harness/process.ts';
import { administer, backUp } from '../harness/tiered-storage/restore.ts';
import { DEFAULT_BACKUP, startDirectoryStore } from '../harness/tiered-storage/test-store.ts';

export const title = 'idempotent and transactional producers of librdkafka continue after their topic is restored';
export const needs = ['python', 'kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const gateClusterKinds = ['quorum'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const TOPICS = { tiered: 'remote.storage.enable=true', compacted: 'cleanup.policy=compact' };
/** The size of a record tells when it was written. */
const BYTES = { restored: 1, lost: 2, later: 3 };

export async function run(_note: Note, { startCluster }: CaseContext) {
  const store = startDirectoryStore();
  const set = [...DEFAULT_BACKUP, 'auto.create.topics.enable=false'];
  const cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 1, gateways: 1, set }));
  const { bootstrap } = cluster;
  const script = [join(import.meta.dirname, '../harness/clients/line_producer.py'), bootstrap];
  const producers = [
    startLineProducer('the idempotent producer', python(), script),
    startLineProducer('the transactional producer', python(), [...script, 'writer']),
  ];
  const topics = Object.keys(TOPICS);
  const writeTwice = async (bytes: number) => {
    for (const topic of [...topics, ...topics])
      for (const { name, send } of producers) equal(await send(topic, bytes), 'ok', `${name} failed in ${topic}`);
  };
  try {
    for (const [topic, config] of Object.entries(TOPICS))
      await createTopic(bootstrap, topic, { partitions: 1, configs: [config] });
    await writeTwice(BYTES.restored);
    await backUp(cluster);
    await writeTwice(BYTES.lost);
    await administer(cluster, ['topic', 'delete', ...topics]);
    for (const topic of topics) await administer(cluster, ['topic', 'restore', topic]);
    await writeTwice(BYTES.later);
    // A point waits for the marker of the last transaction.
    await backUp(cluster);
    for (const topic of topics) {
      const { stdout } = await runCommand('kcat', ['-C', '-b', bootstrap, '-t', topic, '-e', '-f', '%S']);
      equal(stdout.replaceAll(`${BYTES.lost}`, ''), '11113333', `the records of ${topic}: ${stdout}`);
    }
  } finally {
    for (const { stop } of producers) stop();
    await cluster.stop();
    await store.stop();
  }
}
