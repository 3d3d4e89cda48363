import type { Note, CaseContext } from '../harness/case-context.ts';
import type { Cluster } from '../harness/cluster.ts';
import { run as runCommand, expect, until } from '../harness/process.ts';
import type { S3Proxy, S3Fault } from '../harness/tiered-storage/s3-proxy.ts';
import { S3_CREDENTIALS } from '../harness/tiered-storage/seaweedfs.ts';
import { startS3Store } from '../harness/tiered-storage/test-store.ts';
import {
  appendNumbered,
  createTieredTopic,
  expectNumbered,
  localBytes,
  untilTiered,
} from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'producers and local reads go on while the store is down, hung, slow, throttling or rejecting credentials, and tiering resumes';
export const needs = ['kcat', 'seaweedfs'];
export const clusterKinds = ['quorum', 'secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

const topic = 'faults';
/** Three segments. */
const RECORDS_PER_FAULT = 3_000;
const FAULTS = ['reset', 'hang', 'throttled', 'denied', 'lost-response'] as const;

async function expectLocalRead(cluster: Cluster, from: number) {
  const args = ['-C', '-b', cluster.bootstrap, '-t', topic, '-o', `${from}`, '-e', '-q', '-f', '%o\n'];
  const { stdout } = await runCommand('kcat', args, { timeoutMs: 30_000 });
  const offsets = stdout.trim().split('\n');
  expect(offsets[0] === `${from}` && offsets.length === RECORDS_PER_FAULT, `read ${offsets.length} from ${offsets[0]}`);
}

/** Writes during a fault. Nothing that was written may leave the disks until the fault has ended. */
async function writeDuringFault(cluster: Cluster, proxy: S3Proxy, { fault, from }: { fault: S3Fault; from: number }) {
  let failed = 0;
  proxy.fault = () => ((failed += 1), fault);
  await appendNumbered(cluster, topic, { from, count: RECORDS_PER_FAULT });
  await until(`a retry after the fault ${fault}`, 60_000, () => failed >= 2);
  await expectLocalRead(cluster, from);
  const bytes = localBytes(cluster, topic);
  expect(bytes > RECORDS_PER_FAULT * 1024, `only ${bytes} bytes are left on the disks during the fault ${fault}`);
  proxy.fault = undefined;
}

/** A restarted broker has no cache, so the consumer must wait for the store, and must not skip to the local records. */
async function restartDuringOutage(cluster: Cluster, proxy: S3Proxy, end: number) {
  proxy.fault = 'reset';
  for (const id of cluster.ids('broker')) {
    await cluster.killAndRestart('broker', id);
    await cluster.inEveryIsr(topic, id, 60_000);
  }
  await appendNumbered(cluster, topic, { from: end, count: RECORDS_PER_FAULT });
  let failedReads = 0;
  proxy.fault = ({ operation, path }) => {
    if (operation === 'get' && path.includes('/topics/')) failedReads += 1;
    return 'reset';
  };
  const endOutage = async () => {
    await until('failed reads of remote segments', 60_000, () => failedReads >= 2);
    await expectLocalRead(cluster, end);
    proxy.fault = undefined;
  };
  await Promise.all([expectNumbered(cluster, topic, { from: 0, end: end + RECORDS_PER_FAULT }), endOutage()]);
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const store = await startS3Store();
  const { proxy } = store;
  const set = ['remote.log.storage.timeout.ms=2000', 'broker.session.timeout.ms=3000'];
  let log = '';
  let cluster;
  try {
    cluster = await startCluster(
      store.clusterOptions({ controllers: 1, brokers: 2, set, log: (text) => (log += text) }),
    );
    await createTieredTopic(cluster, topic, { configs: { 'min.insync.replicas': 1 } });
    proxy.latencyMs = 200;
    await appendNumbered(cluster, topic, { from: 0, count: RECORDS_PER_FAULT });
    await untilTiered(cluster, topic);
    proxy.latencyMs = 0;
    let from = RECORDS_PER_FAULT;
    for (const fault of FAULTS) {
      await writeDuringFault(cluster, proxy, { fault, from });
      const endedMs = Date.now();
      await untilTiered(cluster, topic);
      note(`${fault}: the disks shrank ${Date.now() - endedMs} ms after the fault`);
      from += RECORDS_PER_FAULT;
    }
    await restartDuringOutage(cluster, proxy, from);
    await untilTiered(cluster, topic);
    expect(log.includes('InvalidAccessKeyId'), "the brokers' log does not have the store's reason for a failure");
    expect(!log.includes(S3_CREDENTIALS.AWS_SECRET_ACCESS_KEY), "the brokers' log has the secret access key");
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}
