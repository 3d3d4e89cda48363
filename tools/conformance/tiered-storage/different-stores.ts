import { match } from 'node:assert/strict';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { expect } from '../harness/process.ts';
import { electFirst, untilStoreState } from '../harness/tiered-storage/store-operator.ts';
import { startDirectoryStore, waitForDeletions } from '../harness/tiered-storage/test-store.ts';
import {
  appendNumbered,
  createTieredTopic,
  expectNumbered,
  localBytes,
  untilTiered,
} from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'while one broker has another object store, no broker deletes a segment, and tiering resumes after the correction';
export const needs = ['kcat'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'orders';
const RECORDS = 3_000;

export async function run(_note: Note, { startCluster }: CaseContext) {
  const store = startDirectoryStore();
  // This directory stands for the empty mount point of a volume that is not mounted.
  const unmounted = startDirectoryStore();
  let cluster;
  try {
    cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 2, gateways: 1 }));
    const operated = new OperatedCluster(cluster);
    await operated.restart(2, { 'remote.log.storage.url': unmounted.url() });
    await createTieredTopic(cluster, topic, { configs: { 'min.insync.replicas': 1 } });
    await electFirst(operated, topic, [1, 2]);
    await appendNumbered(cluster, topic, { from: 0, count: RECORDS });
    await waitForDeletions();
    await electFirst(operated, topic, [2, 1]);
    const bytes = localBytes(cluster, topic);
    expect(bytes > RECORDS * 1024, `only ${bytes} bytes are left on the disks, although the brokers share no store`);
    await expectNumbered(cluster, topic, { from: 0, end: RECORDS });
    const { brokers } = await untilStoreState(operated, 'NOT_SHARED');
    match(JSON.stringify(brokers[0]), /has no object of broker 2/);

    await operated.restart(2, { 'remote.log.storage.url': store.url() });
    await untilStoreState(operated, 'AVAILABLE');
    await untilTiered(cluster, topic);
    await expectNumbered(cluster, topic, { from: 0, end: RECORDS });
  } finally {
    await cluster?.stop();
    await Promise.all([store.stop(), unmounted.stop()]);
  }
}
