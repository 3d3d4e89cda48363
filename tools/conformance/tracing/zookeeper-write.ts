import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { ZookeeperSession } from '../harness/clients/zookeeper/session.ts';
import type { Cluster } from '../harness/cluster.ts';
import { expect, until } from '../harness/process.ts';
import { descendsFrom } from '../harness/tracing/jaeger.ts';
import type { Span } from '../harness/tracing/jaeger-spans.ts';
import { expectTrace, outline, withTracedCluster } from '../harness/tracing/traced-cluster.ts';

export const title = 'a ZooKeeper write is one trace: the request, the controller, the commit and the watches it fires';
export const needs = ['jaeger'];
export const tier = 'affected';
export const timeoutMs = 180_000;

const path = '/traced';
const rpc = 'StreamZnodeWrites';
const badVersion = -103;
/** Pause between two writes of one operation, so that the rate limit of traces admits both. */
const admittedAfterMs = 1_100;

/** Opens a session. A shim disconnects its clients until it has caught up with the quorum. */
function connect(cluster: Cluster, shimId: number) {
  return until(`a session on shim ${shimId}`, 30_000, async () => {
    const session = new ZookeeperSession(cluster.listener('zookeeper', shimId, 'ZOOKEEPER'));
    return (await session.begin()).closed ? undefined : session;
  });
}

function expectations(spans: readonly Span[]) {
  const root = spans.find(({ operation }) => operation === 'zookeeper setData');
  const server = spans.find(({ operation, role }) => operation === rpc && role === 'controller');
  const client = spans.find(({ id }) => id === server?.parent);
  const watches = spans.find(({ operation }) => operation === 'fire watches');
  const onController = (step: string) =>
    spans.some((span) => span.operation.includes(step) && descendsFrom(spans, span, server));
  return {
    'a root of kind server with the session id':
      root?.tags['span.kind'] === 'server' && /^0x/.test(`${root.tags['milena.zookeeper.session.id']}`),
    'the RPC from the shim to the controller': client?.operation === rpc && client.parent === root?.id,
    'the decision and the commit': onController('compute records') && onController('wait for commit'),
    'one watch fired on the other shim':
      watches?.tags['milena.zookeeper.watch.count'] === 1 &&
      watches.tags['milena.zookeeper.path'] === path &&
      watches.instance !== root?.instance,
  };
}

export async function run(note: Note) {
  await withTracedCluster({ controllers: 1, brokers: 1, shims: 2 }, async ({ cluster, jaeger }) => {
    const [writer, watcher] = await Promise.all(cluster.ids('zookeeper').map((id) => connect(cluster, id)));
    try {
      await writer!.request('create', { path });
      await watcher!.request('sync', { path });
      await watcher!.request('getData', { path, watch: 1 });
      const { zxid } = await writer!.request('setData', { path });
      await delay(admittedAfterMs);
      const { error } = await writer!.request('setData', { path, version: 7 });
      expect(error === badVersion, `setData with a wrong version returned ${error}`);

      const search = { role: 'shim', operation: 'zookeeper setData' };
      const tags = { 'milena.zookeeper.path': path, 'milena.zookeeper.zxid': `${zxid}` };
      note(`\n${outline(await expectTrace(jaeger, { ...search, tags }, expectations))}`);
      const failed = await expectTrace(jaeger, { ...search, tags: { 'error.type': 'BadVersion' } }, ([root]) => ({
        'the root is marked as failed': root!.tags.error === true,
      }));
      note(`\n${outline(failed)}`);

      const roots = (await jaeger.operations('shim')).filter((name) => name.startsWith('zookeeper '));
      expect(`${roots.toSorted()}` === 'zookeeper create,zookeeper setData', `the shims traced ${roots}`);
    } finally {
      for (const session of [writer, watcher]) session!.drop();
    }
  });
}
