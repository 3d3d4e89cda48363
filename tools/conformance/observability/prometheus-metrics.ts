import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import type { Note } from '../harness/case-context.ts';
import { root, startCluster, type Cluster } from '../harness/cluster.ts';
import { adminCallers, runGrpcurl } from '../harness/clients/admin-callers.ts';
import { startMember } from '../harness/clients/group-member.ts';
import { startKazoo } from '../harness/clients/kazoo.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import { monitorPage, scrape, valueOf } from '../harness/clients/metrics-page.ts';
import { OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { startMilenaSource } from '../harness/mirror/milena-source.ts';
import { expect, until } from '../harness/process.ts';
import { registryCalls } from '../harness/schema-registry.ts';
import { startDirectoryStore } from '../harness/tiered-storage/test-store.ts';
import { createTieredTopic } from '../harness/tiered-storage/tiered-topic.ts';

type MetricsPage = Awaited<ReturnType<typeof scrapeAll>>[number];

export const title =
  '/metrics of every process passes the Prometheus linter and matches docs/reference/metrics.md; /healthz and /readyz succeed';
export const needs = ['kcat', 'python', 'grpcurl', 'metricsLinter'];
export const tier = 'affected';
export const timeoutMs = 120_000;
export const covers = ['docs/reference/metrics.md'];

const topic = 'measured';
const tieredTopic = 'archive';
const group = 'measurers';
const partitions = 12;
const records = 100;
/** The process roles that each heading of docs/reference/metrics.md applies to. */
const rolesOf: Record<string, ProcessRole[]> = {
  Broker: ['broker'],
  Groups: ['broker'],
  'Tiered storage': ['broker'],
  'Mirror topics': ['broker'],
  Controller: ['controller'],
  'Admin gateway': ['gateway'],
  'Schema registry': ['registry'],
  'ZooKeeper shim': ['zookeeper'],
};
const everyProcess = 'Every process';
/** The sections that do not apply, because this cluster runs in KRaft mode and has one broker per command. */
const notHere = ['Broker in ZooKeeper mode', 'Supervisor of several brokers'];
/** Metrics that need what this cluster lacks: client metrics, TLS, tracing, a migration, a foreign record in _schemas, or an absent replica. */
const conditional = new Set([
  'kafka_controller_kafkacontroller_zkwritebehindlag',
  'kafka_controller_kafkacontroller_zkwritedeltatimems',
  'kafka_controller_kafkacontroller_zkwritesnapshottimems',
  'milena_client_metric',
  'milena_log_cleaner_partitions_awaiting_replica',
  'milena_certificate_expiry_timestamp_seconds',
  'milena_schema_registry_skipped_records_total',
  'milena_tracing_skipped_requests_total',
]);

/** Names of the document's tables, by heading. */
function documented() {
  const names = new Map<string | undefined, string[]>();
  let heading: string | undefined;
  for (const line of readFileSync(join(root, 'docs', 'reference', 'metrics.md'), 'utf8').split('\n')) {
    heading = /^#+ (.*)$/.exec(line)?.[1] ?? heading;
    const [, cell] = /^\| *(`[^|]*) *\|/.exec(line) ?? [];
    if (cell === undefined) continue;
    const inCell = [...cell.matchAll(/`(\w+)`/g)].map(([, name]) => name!);
    names.set(heading, [...(names.get(heading) ?? []), ...inCell]);
  }
  return names;
}

/**
 * Generates traffic for every metric: a topic, a tiered one, records, a consumer group, and ZooKeeper, admin and gRPC
 * calls. Clients that the caller must close are added to `open`.
 */
async function traffic(cluster: Cluster, open: { kill: () => void }[]) {
  const [gateway] = cluster.ids('gateway');
  const call = adminCallers.grpcurl({ grpc: cluster.listener('gateway', gateway!, 'GRPC') });
  await call('TopicService/CreateTopic', {
    topic: { name: `topics/${topic}`, partitionCount: 3, replicationFactor: 3 },
  });
  await createTieredTopic(cluster, tieredTopic);
  await produceLines(cluster.bootstrap, topic, (stdin) => stdin.end('record\n'.repeat(records)));
  const member = startMember('kcat', { bootstrap: cluster.bootstrap, topic, group });
  open.push(member);
  await until('the group to read everything', 30_000, () => member.records.length === records);
  await until('the group to commit everything', 30_000, async () => {
    const { offsets = [] } = await call('GroupService/ListGroupOffsets', { parent: `groups/${group}`, pageSize: 100 });
    return offsets.reduce((sum, { committedOffset }) => sum + Number(committedOffset ?? 0), 0) === records;
  });
  for (const schema of ['"string"', 'invalid'])
    await registryCalls(cluster)('POST', `/subjects/${topic}/versions`, { schema });
  for (const { listeners } of cluster.ready.processes)
    await runGrpcurl(listeners.CONTROLLER ?? listeners.INTERNAL ?? listeners.GRPC!, 'list');
  for (const id of cluster.ids('zookeeper')) {
    const kazoo = await startKazoo(cluster.listener('zookeeper', id, 'ZOOKEEPER'));
    open.push(kazoo);
    await kazoo.result('children', '/brokers/ids', { watch: true });
    // `sync` makes the shim complete a call to a controller. Its metadata log stream may never have completed one.
    await kazoo.result('sync', '/');
  }
}

async function scrapeAll(cluster: Cluster) {
  const pages = [];
  for (const { role, id } of cluster.ready.processes) {
    const name = `${role} ${id}`;
    const page = await scrape(cluster.monitor(role, id)).catch((error: Error) => {
      throw new Error(`/metrics of ${name}: ${error.message}`, { cause: error });
    });
    pages.push({ name, role, ...page });
  }
  return pages;
}

/** A registry only opens streams to the controllers, so it may not have completed a call. */
const lacks = ({ role, families }: MetricsPage, name: string) =>
  !families.has(name) && !(role === 'registry' && name === 'rpc_client_call_duration_seconds');

function namesExist(pages: readonly MetricsPage[]) {
  const missing: string[] = [];
  for (const [heading, all] of documented()) {
    if (notHere.includes(heading!)) continue;
    const names = all.filter((each) => !conditional.has(each));
    if (heading === everyProcess)
      for (const page of pages)
        missing.push(...names.filter((each) => lacks(page, each)).map((each) => `${each} (${page.name})`));
    else {
      const roles = rolesOf[heading!];
      expect(roles !== undefined, `docs/reference/metrics.md has a heading this case does not know: ${heading}`);
      const pagesOfRoles = pages.filter(({ role }) => roles.includes(role));
      const shown = (each: string) => pagesOfRoles.some(({ families }) => families.has(each));
      const unseen = names.filter((each) => !shown(each));
      missing.push(...unseen.map((each) => `${each} (${heading})`));
    }
  }
  expect(missing.length === 0, `documented, but not exported: ${missing.join(', ')}`);
}

/** Checks that every exported Milena metric is documented. */
function namesAreDocumented(pages: readonly MetricsPage[]) {
  const known = new Set([...documented().values()].flat());
  const shown = new Set(pages.flatMap(({ families }) => [...families.keys()]));
  const strange = [...shown].filter((name) => !known.has(name) && !/^(process|nodejs)_/.test(name));
  expect(strange.length === 0, `shown, and not in docs/reference/metrics.md: ${strange.join(', ')}`);
}

/** Sums over all processes, as an alert rule would. */
function sums(pages: readonly MetricsPage[], name: string, labels: Record<string, string>) {
  const values = pages.map(({ text }) => valueOf(text, name, labels)).filter((value) => value !== undefined);
  return values.reduce((sum, value) => sum + value, 0);
}

function valuesAreTrue(pages: readonly MetricsPage[]) {
  const wanted: [name: string, labels: Record<string, string>, value: number][] = [
    ['kafka_controller_kafkacontroller_activecontrollercount', {}, 1],
    ['kafka_server_replicamanager_underreplicatedpartitions', {}, 0],
    ['kafka_server_brokertopicmetrics_messagesin_total', { topic }, records],
    ['milena_mirror_topics', { link: 'prod', state: 'mirroring' }, 1],
    ['kafka_consumergroup_members', { consumergroup: group }, 1],
  ];
  for (const [name, labels, value] of wanted) {
    const sum = sums(pages, name, labels);
    expect(sum === value, `the sum of ${name} ${JSON.stringify(labels)} is ${sum}`);
  }
  const isTiered = (name: string) =>
    pages.some(({ text }) => valueOf(text, 'milena_remote_upload_wait_seconds', { topic: name }) !== undefined);
  expect(isTiered(tieredTopic) && !isTiered(topic), `only ${tieredTopic} should have the metrics of tiered storage`);
  const offsets = Array.from({ length: partitions }, (_, partition) =>
    sums(pages, 'kafka_topic_partition_current_offset', { topic, partition: `${partition}` }),
  );
  expect(offsets.reduce((sum, each) => sum + each, 0) === records, `high watermarks are ${offsets}`);
}

export async function run(note: Note) {
  const store = startDirectoryStore();
  const set = ['remote.log.backup.interval.ms=500'];
  const cluster = await startCluster(store.clusterOptions({ gateways: 1, shims: 2, registries: 1, set }));
  const open: { kill: () => void }[] = [];
  let source;
  try {
    source = await startMilenaSource(new OperatedCluster(cluster));
    await source.createLink();
    await source.createMirroredTopic('mirrored');
    await traffic(cluster, open);
    for (const { role, id } of cluster.ready.processes)
      for (const path of ['/healthz', '/readyz']) {
        const { status, text } = await monitorPage(cluster.monitor(role, id), path);
        expect(status === 200, `${path} of ${role} ${id}: ${status} ${text}`);
      }
    const pages = await scrapeAll(cluster);
    namesExist(pages);
    namesAreDocumented(pages);
    valuesAreTrue(pages);
    const all = new Set(pages.flatMap(({ families }) => [...families.keys()]));
    note(`${pages.length} processes, ${all.size} different metrics`);
  } finally {
    for (const each of open) each.kill();
    await cluster.stop();
    await source?.stop();
    await store.stop();
  }
}
