import type { Note, CaseContext } from '../harness/case-context.ts';
import { milenaJson, type Cluster } from '../harness/cluster.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { expect, until } from '../harness/process.ts';
import type { S3Proxy } from '../harness/tiered-storage/s3-proxy.ts';
import { startS3Store, type S3Store } from '../harness/tiered-storage/test-store.ts';
import {
  appendNumbered,
  createTieredTopic,
  expectNumbered,
  MIB,
  remoteBytes,
  untilTiered,
} from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'retention, DeleteRecords and topic deletion remove objects from the bucket, also those of failed uploads (KAFKA-17428, KAFKA-15130)';
export const needs = ['kcat', 'seaweedfs'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const topic = 'expiring';
/** About 10 MiB. */
const RECORDS = 10_000;

/** Makes the next two uploads of a segment fail, although the store has their objects. */
function loseResponses(proxy: S3Proxy) {
  const lost: string[] = [];
  proxy.fault = ({ operation, path }) => {
    if (operation !== 'put' || !path.includes('.log') || lost.length === 2) return undefined;
    lost.push(path.split('?')[0]!);
    return 'lost-response';
  };
  return lost;
}

const untilRemoteBytes = (store: S3Store, what: string, bytesMax: number) =>
  until(`the removal of ${what}`, 90_000, async () => (await remoteBytes(store)) <= bytesMax);

async function removeInSteps(cluster: Cluster, store: S3Store) {
  const milena = (...args: string[]) => milenaJson(...args, '-b', cluster.bootstrap);
  await createTieredTopic(cluster, topic);
  const lost = loseResponses(store.proxy);
  await appendNumbered(cluster, topic, { from: 0, count: RECORDS });
  await untilTiered(cluster, topic);
  expect(lost.length === 2, `${lost.length} uploads failed instead of 2`);
  await until('the removal of failed uploads', 90_000, async () =>
    (await store.objects('topics/')).every(({ key }) => !lost.some((path) => path.endsWith(key))),
  );
  await expectNumbered(cluster, topic, { from: 0, end: RECORDS });

  const gateway = ['--admin-server', cluster.listener('gateway', cluster.ids('gateway')[0]!, 'GRPC')];
  await milenaJson('topic', 'delete-records', topic, '--partition', '0', '--before-offset', '3500', ...gateway);
  await untilRemoteBytes(store, 'deleted records', 7.5 * MIB);
  await expectNumbered(cluster, topic, { from: 3_500, end: RECORDS });

  await milena('config', 'set', 'topic', topic, `retention.bytes=${3 * MIB}`);
  await untilRemoteBytes(store, 'expired segments', 4 * MIB);
  const [, from] = (await readAll(cluster.bootstrap, topic))[0]!;
  expect(from > 5_000 && from <= RECORDS - 3_000, `retention of 3 MiB left the offsets from ${from}`);
  await expectNumbered(cluster, topic, { from, end: RECORDS });

  const lostBeforeDeletion = loseResponses(store.proxy);
  await appendNumbered(cluster, topic, { from: RECORDS, count: 2_000 });
  await until('an upload to fail', 30_000, () => lostBeforeDeletion.length > 0);
  await milena('topic', 'delete', topic);
  await until('the removal of the topic', 90_000, async () => (await store.objects('topics/')).length === 0);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const store = await startS3Store();
  let cluster;
  try {
    cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 2, gateways: 1 }));
    await removeInSteps(cluster, store);
    note(`requests: ${JSON.stringify(store.proxy.requests)}`);
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}
