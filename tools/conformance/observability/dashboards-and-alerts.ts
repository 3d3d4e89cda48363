import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { parse } from 'yaml';
import { brokenLinks } from '../../tidy/links.ts';
import type { Note } from '../harness/case-context.ts';
import { createTopic, milenaJson, root, startCluster, type Cluster } from '../harness/cluster.ts';
import { startMember } from '../harness/clients/group-member.ts';
import { metadataOf, produce, produceLines, readSome } from '../harness/clients/kcat.ts';
import { OperatedCluster } from '../harness/health-findings/operated-cluster.ts';
import { startMilenaSource } from '../harness/mirror/milena-source.ts';
import { prometheusProgram } from '../harness/prerequisites.ts';
import { expect, run as runProgram, until, type RunOptions } from '../harness/process.ts';
import { monitoringFile, startPrometheus } from '../harness/prometheus.ts';
import { registryCalls } from '../harness/schema-registry.ts';
import { startSecuredNode } from '../harness/secured/secured-node.ts';
import { makeSecurityDirectory } from '../harness/secured/security-directory.ts';
import { startDirectoryStore } from '../harness/tiered-storage/test-store.ts';
import { createTieredTopic } from '../harness/tiered-storage/tiered-topic.ts';

type Prometheus = Awaited<ReturnType<typeof startPrometheus>>;

interface AlertRules {
  groups: { rules: { alert: string; expr: string; annotations: { runbook_url?: string } }[] }[];
}

interface AlertTests {
  tests: {
    input_series: { series: string }[];
    promql_expr_test: [{ expr: string; exp_samples: { labels: string }[] }];
  }[];
}

interface Dashboard {
  panels: { targets: { expr: string }[] }[];
  templating: { list: { type: string; query: string }[] };
}

export const title =
  'the alert rules pass their tests and link to runbooks; in a real Prometheus every dashboard query returns data and every metric of an alert exists';
export const needs = ['kcat', 'prometheus'];
export const tier = 'affected';
export const timeoutMs = 300_000;
export const covers = ['docker/monitoring/', 'docs/operate/troubleshooting.md'];

const topic = 'orders';
const tieredTopic = 'archive';
/** The topic that a dashboard shows, if it is not `topic`. */
const topicOfDashboard: Record<string, string> = { 'tiered-storage.json': tieredTopic };
const group = 'billing';
const records = 100;
const read = (path: string) => readFileSync(path, 'utf8');

function alerts() {
  const { groups }: AlertRules = parse(read(monitoringFile('prometheus', 'alerts.yaml')));
  return groups.flatMap(({ rules }) => rules);
}

async function rulesAreTested() {
  const testFile = monitoringFile('prometheus', 'alerts.test.yaml');
  await runProgram(prometheusProgram('promtool'), ['check', 'config', monitoringFile('prometheus', 'prometheus.yaml')]);
  await runProgram(prometheusProgram('promtool'), ['test', 'rules', testFile]);
  const { tests }: AlertTests = parse(read(testFile), { maxAliasCount: -1 });
  for (const { alert, annotations } of alerts()) {
    const isTested = tests.some(
      ({ input_series: input, promql_expr_test: [{ expr, exp_samples: firing }] }) =>
        expr.includes(`alertname="${alert}"`) &&
        firing.map(({ labels }) => labels).join() === '{job="milena-bad"}' &&
        input.some(({ series }) => series.includes('job="milena-good"')),
    );
    expect(isTested, `${alert} has no test in which it fires for milena-bad and stays quiet for milena-good`);
    const page = join(root, 'runbook.md');
    const link = annotations.runbook_url;
    const files = { exists: existsSync, read: (path: string) => (path === page ? `[](${link})` : read(path)) };
    const isLinked = link?.startsWith('docs/operate/troubleshooting.md#') && brokenLinks(page, files).length === 0;
    expect(isLinked, `the runbook of ${alert} is not a section of the troubleshooting page: ${link}`);
  }
}

/** The queries of all panels and variables, with Grafana's variables replaced. */
function dashboardQueries() {
  return readdirSync(monitoringFile('grafana', 'dashboards')).flatMap((name) => {
    const values: Record<string, string> = {
      $job: 'milena.*',
      $topic: topicOfDashboard[name] ?? topic,
      $group: group,
      $link: 'prod',
      $__rate_interval: '1m',
    };
    const { panels, templating }: Dashboard = JSON.parse(read(monitoringFile('grafana', 'dashboards', name)));
    const ofVariables = templating.list
      .filter(({ type }) => type === 'query')
      .map(({ query }) => query.replace(/^label_values\((.*), (\w+)\)$/, 'count_values("n", $1) by ($2)'));
    const ofPanels = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
    return [...ofVariables, ...ofPanels].map((query) => query.replace(/\$\w+/g, (variable) => values[variable]!));
  });
}

/** This cluster has no supervisor. The case deployment/several-brokers checks that one exports this metric. */
const supervisorMetric = 'milena_supervised_broker_up';

const alertMetrics = () =>
  [...new Set(alerts().flatMap(({ expr }) => expr.match(/\b(?:up\b|(?:kafka|milena|nodejs|process)_\w+)/g)!))].filter(
    (name) => name !== supervisorMetric,
  );

/** Queries that return data only if the metrics have the values that `traffic` must cause. */
function expectedValues() {
  const total = (name: string) => `sum(kafka_server_brokertopicmetrics_${name}_total{job="milena",topic=""})`;
  const produceMs = (phase: string) => `sum(kafka_network_requestmetrics_${phase}timems_sum{request="Produce"})`;
  return [
    `${total('replicationbytesin')} >= 2 * ${total('bytesin')} > 0`,
    `${total('replicationbytesout')} == ${total('replicationbytesin')}`,
    `${total('remotecopybytes')} > 0 and ${total('remotefetchbytes')} > 0`,
    `count(kafka_server_fetcherlagmetrics_consumerlag{topic="${topic}"} == 0) == 6`,
    'kafka_network_requestmetrics_errors_total{request="Metadata",error="INVALID_TOPIC_EXCEPTION"} > 0',
    `${produceMs('local')} > 0 and ${produceMs('remote')} > 0 and ${produceMs('local')} + ${produceMs('remote')} <= ${produceMs('total')}`,
    'sum(milena_mirror_fetched_bytes_total) > 0 and sum(milena_mirror_lag_records) == 0',
    'sum(milena_transactions_completed_total{outcome="commit"}) == 1',
    'sum(milena_transactions_completed_total{outcome="abort"}) == 0',
    'sum(milena_transactions_open{state="Ongoing"}) == 1',
    'max(milena_transaction_oldest_age_seconds) > 0 < 300',
    `sum(kafka_cluster_partition_laststableoffsetlag{topic="${topic}"}) > 0`,
    'milena_certificate_expiry_timestamp_seconds{listener="CLIENTS",store="keystore"} - time() > 86400 < 20 * 365 * 86400',
  ];
}

/** Produces to a tiered topic, and reads the records from the object store. */
async function tieredTraffic(cluster: Cluster) {
  const { bootstrap } = cluster;
  const configs = { 'remote.upload.interval.ms': 1, 'local.retention.ms': 1 };
  await createTieredTopic(cluster, tieredTopic, { configs });
  await produceLines(bootstrap, tieredTopic, (stdin) => stdin.end('record\n'.repeat(records)));
  await until('the records to be only in the object store', 60_000, async () => {
    const { partitions } = (await milenaJson('topic', 'describe', tieredTopic, '-b', bootstrap))[0]!;
    return Number(partitions[0]!.tiering?.localStartOffset) === records;
  });
  await readSome(bootstrap, tieredTopic, records);
}

/** Produces and consumes, commits one transaction, leaves one open, and causes a request error. */
async function traffic({ bootstrap }: Cluster, cleanups: (() => unknown)[]) {
  await createTopic(bootstrap, topic, { partitions: 3, replicas: 3 });
  await produceLines(bootstrap, topic, (stdin) => stdin.end('record\n'.repeat(records)));
  const member = startMember('kcat', { bootstrap, topic, group });
  cleanups.push(() => member.kill());
  await until('the group to read everything', 60_000, () => member.records.length >= records);
  const transaction = (id: string, input: RunOptions['input']) => {
    const settings = [`transactional.id=${id}`, 'transaction.timeout.ms=300000'];
    return produce(bootstrap, topic, input, { settings, flags: ['-m', '60'], timeoutMs });
  };
  await transaction('committed', 'record\n');
  let input: Writable;
  const open = transaction('open', (stdin) => (input = stdin).write('record\n'.repeat(2_000))).catch(() => undefined);
  cleanups.push(() => (input.end(), open));
  await metadataOf(bootstrap, 'not a topic name');
}

/** Repeats the queries until each has returned a number once, because a rate needs two scrapes. */
async function allReturnData(prometheus: Prometheus, queries: readonly string[]) {
  const deadline = performance.now() + 60_000;
  const empty = new Set(queries);
  while (empty.size > 0) {
    expect(performance.now() < deadline, `queries without data:\n${[...empty].join('\n')}`);
    await delay(1_000);
    for (const query of empty) {
      const { result } = await prometheus.api('query', { query });
      if (result.some(({ value }) => Number.isFinite(Number(value[1])))) empty.delete(query);
    }
  }
}

async function rulesAreHealthy(prometheus: Prometheus) {
  const rules = (await prometheus.api('rules')).groups.flatMap((each) => each.rules);
  expect(rules.length === alerts().length, `Prometheus loaded ${rules.length} rules`);
  for (const { name, health, lastError, state, labels } of rules) {
    expect(health === 'ok', `${name} is ${health}: ${lastError}`);
    expect(state !== 'firing' || labels.severity !== 'critical', `${name} fires in a healthy cluster`);
  }
}

export async function run(note: Note) {
  await rulesAreTested();
  const cleanups: (() => unknown)[] = [];
  try {
    const store = startDirectoryStore();
    cleanups.push(store.stop);
    const options = {
      controllers: 1,
      brokers: 3,
      gateways: 1,
      registries: 1,
      set: ['remote.log.backup.interval.ms=1000'],
    };
    const cluster = await startCluster(store.clusterOptions({ ...options, readyWithinMs: 120_000 }));
    cleanups.push(() => cluster.stop());
    // A second cluster, because only a node with TLS reports the expiry of certificates.
    const security = await makeSecurityDirectory();
    cleanups.push(security.remove);
    const secured = await startSecuredNode(security);
    cleanups.push(secured.stop);
    const targets = cluster.ready.processes.map(({ role, id }) => cluster.monitor(role, id));
    const prometheus = await startPrometheus([
      { job_name: 'milena', static_configs: [{ targets }] },
      {
        job_name: 'milena-tls',
        scheme: 'https',
        tls_config: { ca_file: security.keys['ssl.truststore.location'] },
        static_configs: [{ targets: [secured.at.MONITOR] }],
      },
    ]);
    cleanups.push(prometheus.stop);
    await tieredTraffic(cluster);
    const source = await startMilenaSource(new OperatedCluster(cluster));
    cleanups.push(source.stop);
    await source.createLink();
    await source.createMirroredTopic('mirrored');
    await traffic(cluster, cleanups);
    for (const schema of ['"string"', 'invalid'])
      await registryCalls(cluster)('POST', `/subjects/${topic}/versions`, { schema });
    // An average duration needs operations between two scrapes.
    const lookups = setInterval(() => void registryCalls(cluster)('GET', '/subjects').catch(() => undefined), 500);
    cleanups.push(() => clearInterval(lookups));
    const queries = dashboardQueries();
    const metrics = alertMetrics();
    await allReturnData(prometheus, [...queries, ...metrics, ...expectedValues()]);
    await rulesAreHealthy(prometheus);
    note(`${queries.length} dashboard queries, ${alerts().length} alerts on ${metrics.length} metrics`);
  } finally {
    for (const cleanup of cleanups.reverse()) await cleanup();
  }
}
