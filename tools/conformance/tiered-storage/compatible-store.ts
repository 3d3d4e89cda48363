import { deepStrictEqual, match } from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type * as Certificates from '../../../libs/adapter/tls/src/certificates.ts';
import { loadSource } from '../../generate/load-source.ts';
import type { Note, CaseContext } from '../harness/case-context.ts';
import type { Cluster } from '../harness/cluster.ts';
import { OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { until } from '../harness/process.ts';
import type { S3Proxy } from '../harness/tiered-storage/s3-proxy.ts';
import { untilStoreState } from '../harness/tiered-storage/store-operator.ts';
import { startS3Store } from '../harness/tiered-storage/test-store.ts';
import {
  appendNumbered,
  createTieredTopic,
  expectNumbered,
  untilTiered,
} from '../harness/tiered-storage/tiered-topic.ts';

export const title =
  'tiering and the backup work with an S3 service that has a private CA, and implements neither If-None-Match nor DeleteObjects';
export const needs = ['kcat', 'seaweedfs'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const topic = 'orders';
const RECORDS = 3_000;

/** Makes the proxy return 501 for both features. The result gets the name of each that a broker has tried. */
function removeFeatures(proxy: S3Proxy) {
  const tried = new Set<string>();
  proxy.fault = ({ method, headers }) => {
    if (method !== 'POST' && !('if-none-match' in headers)) return undefined;
    tried.add(method === 'POST' ? 'DeleteObjects' : 'If-None-Match');
    return 'not-implemented';
  };
  return tried;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const { createCertificateAuthority, issueCertificate }: typeof Certificates = await loadSource(
    'libs/adapter/tls/src/certificates.ts',
  );
  const ca = await createCertificateAuthority({ name: 'private CA', days: 1 });
  const { key, certificate } = await issueCertificate(ca, { name: 's3', days: 1, hosts: ['127.0.0.1'] });
  const store = await startS3Store({ proxyTls: { key, cert: certificate } });
  const tried = removeFeatures(store.proxy);
  let cluster: Cluster | undefined;
  const start = async (set: string[]) => {
    cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 1, gateways: 1, set }));
    return new OperatedCluster(cluster);
  };
  try {
    const { brokers } = await untilStoreState(await start([]), 'UNREACHABLE');
    match(brokers[0]!.errorMessage, /certificate.*s3\.ca\.location/);
    note(`without the CA: ${brokers[0]!.errorMessage}`);
    await cluster!.stop();

    const caFile = join(store.server.directory, 's3-ca.pem');
    writeFileSync(caFile, ca.certificate);
    const operated = await start([`remote.log.storage.s3.ca.location=${caFile}`]);
    await createTieredTopic(cluster!, topic);
    await appendNumbered(cluster!, topic, { from: 0, count: RECORDS });
    await untilTiered(cluster!, topic);
    await expectNumbered(cluster!, topic, { from: 0, end: RECORDS });
    await operated.milena(['backup', 'create', '--wait']);
    await operated.milena(['topic', 'delete', topic]);
    await until('the removal of the topic', 60_000, async () => (await store.objects('topics/')).length === 0);
    await operated.untilFindings('no finding', (findings) => findings.length === 0);
    deepStrictEqual(tried, new Set(['If-None-Match', 'DeleteObjects']));
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}
