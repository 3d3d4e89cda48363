import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { MetadataRecordLine } from '../harness/clients/cli-outputs.ts';
import { untilQuorum } from '../harness/clients/controllers.ts';
import { dumpLog } from '../harness/clients/kafka-tools.ts';
import { createTopic, milenaJson, runMilena, type Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';

export const title = 'controllers write metadata snapshots and restart from them, and kafka-dump-log reads them';
export const needs = ['kafkaTools'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topics = 40;

/** Finished snapshots in a controller's metadata log, the bootstrap checkpoint left out. */
function snapshots(cluster: Cluster, id: number) {
  const directory = join(cluster.data, `controller-${id}`, '__cluster_metadata-0');
  const names = readdirSync(directory).filter((name) => /^\d{20}-\d{10}\.checkpoint$/.test(name));
  return names.filter((name) => !name.startsWith('0'.repeat(20))).map((name) => join(directory, name));
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const cluster = await startCluster({
    controllers: 3,
    brokers: 1,
    set: ['metadata.log.max.record.bytes.between.snapshots=1000'],
  });
  const ids = cluster.ids('controller');
  const address = ['--bootstrap-server', cluster.bootstrap];
  try {
    for (let serial = 0; serial < topics; serial += 1)
      await createTopic(cluster.bootstrap, `topic-${serial}`, { partitions: 2, replicas: 1 });
    await until('a snapshot on every controller', 30_000, () => ids.every((id) => snapshots(cluster, id).length > 0));
    note(`snapshots: ${ids.map((id) => snapshots(cluster, id).length).join(', ')}`);

    for (const id of ids) {
      await cluster.terminate('controller', id, 20_000);
      cluster.restart('controller', id);
      // The leader still reports the lag of the stopped process, which would pass for a voter that has caught up.
      await cluster.isReady('controller', id, 60_000);
      await untilQuorum('all voters to be level', cluster, ids, ({ voters }) =>
        voters.every(({ lag }) => lag >= 0 && lag < 50),
      );
    }
    await createTopic(cluster.bootstrap, 'after', { partitions: 1, replicas: 1 });
    const names = (await milenaJson('topic', 'list', ...address)).map(({ name }) => name);
    expect(names.length === topics + 1, `${names.length} topics after the restarts: ${names}`);

    const snapshot = snapshots(cluster, ids[0]!).at(-1);
    expect(snapshot !== undefined, `controller ${ids[0]} has no snapshot`);
    const dumped = await dumpLog([snapshot], '--deep-iteration');
    expect(
      !/invalid|exception|could not/i.test(dumped.replaceAll('isvalid: true', '')),
      `dump-log complains:\n${dumped.slice(0, 3000)}`,
    );
    expect(/isvalid: true/.test(dumped) && /Snapshot/i.test(dumped), `no snapshot in:\n${dumped.slice(0, 2000)}`);
    const { stdout } = await runMilena(['metadata', 'dump', snapshot, '-o', 'ndjson']);
    const types = stdout
      .trim()
      .split('\n')
      .map((line): MetadataRecordLine => JSON.parse(line))
      .map(({ type }) => type);
    expect(types[0] === 'snapshot-header' && types.at(-1) === 'snapshot-footer', `the snapshot holds ${types}`);
    expect(types.includes('TopicRecord'), 'the snapshot holds no topics');
    note(`dump-log reads the newest, which holds ${types.length} records`);
  } finally {
    await cluster.stop();
  }
}
