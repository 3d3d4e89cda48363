import type { Note, CaseContext } from '../harness/case-context.ts';
import { label, OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { until } from '../harness/process.ts';
import { electFirst } from '../harness/tiered-storage/store-operator.ts';
import { startDirectoryStore, waitForDeletions } from '../harness/tiered-storage/test-store.ts';
import { appendNumbered, expectNumbered, MIB, untilUploaded } from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'after tiering is turned off, the election of a new replica loses no record, also if it has copied only the tail';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const RECORDS = 3_000;
const LATER_RECORDS = 10;
const DISABLED = ['remote.storage.enable=false', 'remote.log.delete.on.disable=true'];

/** Broker 1 has all records on its disk. Broker 2 becomes a replica after their upload, and is then elected. */
async function disableAndElect(operated: OperatedCluster, topic: string) {
  const { cluster } = operated;
  const configs = { 'remote.storage.enable': 'true', 'segment.bytes': `${MIB}`, 'min.insync.replicas': '1' };
  await operated.createTopic(topic, [[1]], configs);
  await appendNumbered(cluster, topic, { from: 0, count: RECORDS });
  await untilUploaded(cluster, topic, RECORDS / 2);
  await operated.milena(['topic', 'reassign', topic, '0=1,2', '--wait']);
  await operated.milena(['config', 'set', 'topic', topic, ...DISABLED]);
  await appendNumbered(cluster, topic, { from: RECORDS, count: LATER_RECORDS });
  await waitForDeletions();
  await electFirst(operated, topic, [2, 1]);
  await expectNumbered(cluster, topic, { from: 0, end: RECORDS + LATER_RECORDS });
}

export async function run(_note: Note, { startCluster }: CaseContext) {
  const store = startDirectoryStore();
  let cluster;
  try {
    cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 2, gateways: 1 }));
    const operated = new OperatedCluster(cluster);
    await disableAndElect(operated, 'complete');
    await until('the removal of all objects', 60_000, async () => (await store.objects('topics/')).length === 0);

    await operated.restart(2, { 'follower.fetch.last.tiered.offset.enable': 'true' });
    await disableAndElect(operated, 'tail-only');
    await operated.untilFindings('a retained remote log', (findings) =>
      findings.map(label).includes('REMOTE_LOG_RETAINED'),
    );
    // The former leader has followed the new one, and must not have dropped its complete copy.
    await waitForDeletions();
    await electFirst(operated, 'tail-only', [1, 2]);
    await expectNumbered(cluster, 'tail-only', { from: 0, end: RECORDS + LATER_RECORDS });
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}
