import type { Note, CaseContext } from '../harness/case-context.ts';
import type { Cluster } from '../harness/cluster.ts';
import { expect } from '../harness/process.ts';
import { startS3Store, type TestStore } from '../harness/tiered-storage/test-store.ts';
import {
  appendNumbered,
  createTieredTopic,
  expectNumbered,
  untilTiered,
} from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  "a second cluster fails to start on the first one's prefix and changes nothing there, but starts on another";
export const needs = ['kcat', 'seaweedfs'];
export const tier = 'affected';
export const timeoutMs = 120_000;

const topic = 'first';
const RECORDS = 3_000;

export async function run(note: Note, { startCluster }: CaseContext) {
  const store = await startS3Store();
  const clusters: Cluster[] = [];
  const start = async (options: Parameters<TestStore['clusterOptions']>[0]) => {
    clusters.push(await startCluster(store.clusterOptions({ controllers: 1, brokers: 1, ...options })));
    return clusters.at(-1)!;
  };
  try {
    const first = await start({ set: [`remote.log.storage.s3.endpoint=${store.endpoint}`] });
    await createTieredTopic(first, topic);
    await appendNumbered(first, topic, { from: 0, count: RECORDS });
    await untilTiered(first, topic);

    // Only the later clusters use the proxy, which counts their requests.
    const failure = await start({}).then(
      () => 'the second cluster has started',
      ({ message }: Error) => message,
    );
    const reason = failure.split('\n').findLast((line) => line.includes(store.url()) && /another cluster/.test(line));
    expect(failure.includes('ended with code') && reason !== undefined, `no error that names the prefix: ${failure}`);
    note(reason);
    const { put, delete: deletions } = store.proxy.requests;
    expect(put === 0 && deletions === 0, `the second cluster sent ${put} PUTs and ${deletions} deletions`);

    await start({ prefix: 'cluster-2' });
    await expectNumbered(first, topic, { from: 0, end: RECORDS });
  } finally {
    for (const cluster of clusters) await cluster.stop();
    await store.stop();
  }
}
