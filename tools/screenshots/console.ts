// `npm run screenshots:console [DIRECTORY]`: takes the screenshots of the web console from a cluster with the traffic of
// `milena dev --demo` (default: into docs/images). Needs Chromium.
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { buildIfChanged } from '../build/if-changed.ts';
import { withBrowser } from '../conformance/harness/browser.ts';
import { ZookeeperSession } from '../conformance/harness/clients/zookeeper/session.ts';
import { root, type Cluster } from '../conformance/harness/cluster.ts';
import { adminCalls, consoleUrl } from '../conformance/harness/console/admin-calls.ts';
import { withConsoleCluster } from '../conformance/harness/console/console-cluster.ts';
import { openConsole } from '../conformance/harness/console/console-tab.ts';
import { OperatedCluster } from '../conformance/harness/health-findings/operated-cluster.ts';
import { startMilenaSource } from '../conformance/harness/mirror/milena-source.ts';

const VIEWPORT = { width: 1280, height: 800 };
/** Time for the chart of a group's lag, which the browser collects, to fill its width. */
const CHART_MS = 60_000;
/** Time for the figures that load after the main content of a page. */
const SETTLE_MS = 1_500;
const PAGES = {
  overview: '/',
  brokers: '/brokers',
  topics: '/topics',
  records: '/topics/demo-orders',
  schemas: '/schemas/diff?id=payments-value',
  metadata: '/metadata',
  zookeeper: '/zookeeper?path=/services/billing/leader',
  security: '/security/acls',
};

const [directory = join(root, 'docs', 'images')] = process.argv.slice(2);

type Tab = Awaited<ReturnType<typeof openConsole>>;

async function shoot({ page, visit }: Tab, name: string, path: string, waitMs = SETTLE_MS) {
  await visit(path);
  await delay(waitMs);
  await page.screenshot({ path: join(directory, `console-${name}.png`) });
  console.log(`wrote console-${name}.png`);
}

/** Creates the resources that the demo lacks. Returns a function that ends the ZooKeeper session. */
async function addExamples(cluster: Cluster) {
  const admin = adminCalls(consoleUrl(cluster));
  for (const [topic, policy] of Object.entries({ customers: 'compact', payments: 'delete', shipments: 'delete' })) {
    const configs = { 'cleanup.policy': policy };
    await admin('TopicService/CreateTopic', {
      topic: { name: `topics/${topic}`, partitionCount: 6, replicationFactor: 3, configs },
    });
  }
  for (const [user, operation, resourceName] of [
    ['billing', 'READ', 'demo-orders'],
    ['billing', 'WRITE', 'payments'],
    ['shop', 'WRITE', 'demo-orders'],
  ]) {
    const acl = { principal: `User:${user}`, operation, resourceType: 'TOPIC', resourceName, permissionType: 'ALLOW' };
    await admin('AclService/CreateAcl', { acl });
  }
  const fields = [
    { name: 'cents', type: 'long' },
    { name: 'currency', type: 'string', default: 'EUR' },
  ];
  for (const count of [1, 2]) {
    const text = JSON.stringify({ type: 'record', name: 'Payment', fields: fields.slice(0, count) });
    await admin('SchemaService/RegisterSchema', { name: 'subjects/payments-value', schema: { text } });
  }
  const session = new ZookeeperSession(cluster.ready.zookeeper);
  await session.begin();
  const pings = setInterval(() => void session.request('ping'), 2_000).unref();
  const acl = [{ permissions: 31, scheme: 'world', id: 'anyone' }];
  for (const path of ['/services', '/services/billing'])
    await session.request('create', { path, data: '', acl, flags: 0 });
  const leader = { path: '/services/billing/leader', data: '{"host":"billing-2","port":8443}' };
  await session.request('create', { ...leader, acl, flags: 1 });
  await session.request('getData', { path: leader.path, watch: 1 });
  return () => {
    clearInterval(pings);
    session.drop();
  };
}

/** Shows a link with a stopped partition. It comes last, because the cluster is then no longer healthy. */
async function shootMirrors(tab: Tab, cluster: Cluster) {
  const mirror = await startMilenaSource(new OperatedCluster(cluster), { brokers: 2 });
  try {
    await mirror.createLink();
    for (const topic of ['invoices', 'returns', 'stock']) await mirror.createMirroredTopic(topic, 3);
    await mirror.loseRecords('returns', 3);
    await shoot(tab, 'mirrors', '/mirrors/prod', 8 * SETTLE_MS);
  } finally {
    await mirror.stop();
  }
}

buildIfChanged();
await withConsoleCluster({ demo: true }, async (cluster) => {
  await withBrowser(async (browser) => {
    const open = (colorScheme: 'light' | 'dark') =>
      openConsole(browser, consoleUrl(cluster), { viewport: VIEWPORT, colorScheme });
    const light = await open('light');
    await shoot(light, 'group', '/groups/offsets?id=demo-analytics', CHART_MS);
    const endSession = await addExamples(cluster);
    for (const [name, path] of Object.entries(PAGES)) await shoot(light, name, path);
    endSession();
    await light.page.close();
    await cluster.kill9('controller', await cluster.activeController());
    await cluster.activeController();
    await shoot(await open('dark'), 'quorum', '/quorum', 4 * SETTLE_MS);
    await shootMirrors(await open('light'), cluster);
  });
});
