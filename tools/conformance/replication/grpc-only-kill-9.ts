import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import type { Note } from '../harness/case-context.ts';
import { adminCallers } from '../harness/clients/admin-callers.ts';
import { loadMilenaClient } from '../harness/clients/milena-zookeeper.ts';
import type { Cluster } from '../harness/cluster.ts';
import type { Traffic } from '../harness/grpc-proxy.ts';
import { killsUnderLoad } from '../harness/kills-under-load.ts';
import { expect, spread, until } from '../harness/process.ts';
import { withProxiedCluster } from '../harness/proxied-cluster.ts';

export const title =
  'with replica.fetch.transport=grpc, a cluster behind HTTP/2-only proxies loses nothing in rounds of kill -9';
export const needs = ['kcat', 'python'];
export const tier = 'affected';
export const timeoutMs = 240_000;

const rounds = 3;
const set = { 'replica.fetch.transport': 'grpc', 'broker.session.timeout.ms': 3000 };
const wantedCalls = [
  /RaftService\/Vote$/,
  /RaftService\/BeginQuorumEpoch$/,
  /RaftService\/Fetch$/,
  /ReplicaService\/Fetch$/,
  /\/CreateTopics$/,
  /Znode/,
];

/** Runs `work` while a client creates znodes at the shim, then checks that every acknowledged znode exists. */
async function whileWritingZnodes(cluster: Cluster, note: Note, work: () => Promise<unknown>) {
  const { callTo, open } = await loadMilenaClient();
  const address = cluster.listener('zookeeper', cluster.ids('zookeeper')[0]!, 'ZOOKEEPER');
  const { session, request } = open(address, { timeoutMs: 40_000 });
  const acknowledged: string[] = [];
  const latencies: number[] = [];
  let isWriting = true;
  async function write() {
    for (let number = 0; isWriting; number += 1) {
      const started = performance.now();
      if ((await request(callTo.create(`/written-${number}`))).ok) acknowledged.push(`written-${number}`);
      latencies.push(performance.now() - started);
      await delay(20);
    }
  }
  const writing = write();
  try {
    await work();
    const before = acknowledged.length;
    await until('a znode write after the last kill', 30_000, () => acknowledged.length > before);
    isWriting = false;
    await writing;
    const children = await until('the list of znodes', 30_000, async () => {
      const result = await request(callTo.getChildren('/'));
      return result.ok && result.value;
    });
    const lost = acknowledged.filter((name) => !children.names.includes(name));
    expect(lost.length === 0, `acknowledged znodes are lost: ${lost.join(', ')}`);
    note(`${acknowledged.length} znodes acknowledged, none lost: ${spread(latencies)}`);
  } finally {
    isWriting = false;
    await session.close();
  }
}

/** The control: the proxies count the framed stream of a follower, which then falls back to gRPC and catches up. */
async function checkFramedIsCounted(cluster: Cluster, traffic: Traffic, note: Note) {
  const id = cluster.ids('broker')[0]!;
  await cluster.killAndRestart('broker', id, ['--set', 'replica.fetch.transport=framed']);
  await until('a connection that is not HTTP/2', 60_000, () => traffic.nonHttp2Connections > 0);
  await cluster.inEveryIsr('kills', id, 30_000);
  note(`control with framed: ${traffic.nonHttp2Connections} connections were not HTTP/2`);
}

export async function run(note: Note) {
  await withProxiedCluster(set, async ({ cluster, traffic, directConnections }) => {
    await whileWritingZnodes(cluster, note, () => killsUnderLoad(cluster, rounds, note));
    const gateway = adminCallers['JSON over HTTP']({
      http: cluster.listener('gateway', cluster.ids('gateway')[0]!, 'HTTP'),
    });
    await gateway('TopicService/CreateTopic', {
      topic: { name: 'topics/by-gateway', partitionCount: 1, replicationFactor: 3 },
    });
    const { calls, nonHttp2Connections, nonGrpcRequests } = traffic;
    const methods = [...calls.keys()];
    note(`proxied: ${[...calls].map(([path, count]) => `${path.split('.').at(-1)} ${count}`).join(', ')}`);
    expect(nonHttp2Connections === 0, `${nonHttp2Connections} connections were not HTTP/2`);
    expect(nonGrpcRequests === 0, `${nonGrpcRequests} requests were not gRPC`);
    expect(directConnections() === 0, 'a connection bypasses the proxies');
    for (const wanted of wantedCalls)
      expect(
        methods.some((method) => wanted.test(method)),
        `the proxies saw no call of ${wanted}`,
      );
    await checkFramedIsCounted(cluster, traffic, note);
  });
}
