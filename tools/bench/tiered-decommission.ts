// Time to decommission a broker that holds one topic, with and without tiered storage. Brokers 1 and 2 have all replicas,
// and broker 3 takes over those of broker 1. The tiered topic has the default local retention, so the leaders still have
// every record, and new replicas copy only the tail. Its store is a directory: a move reads only one index per partition from it.
// TIERED_DECOMMISSION_MB (2000): the size of the topic, which is also what the broker holds
// TIERED_DECOMMISSION_THROTTLE (0): bytes per second; 0 is replica.reassignment.max.bytes.per.second, 100 MiB/s
import { randomBytes } from 'node:crypto';
import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { Readable, type Writable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { gatewayCaller } from '../conformance/harness/admin-api-page/run-section.ts';
import type { Note } from '../conformance/harness/case-context.ts';
import { addBroker } from '../conformance/harness/clients/brokers.ts';
import { produceLines } from '../conformance/harness/clients/kcat.ts';
import { startCluster, type Cluster } from '../conformance/harness/cluster.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { expect, until } from '../conformance/harness/process.ts';
import { DEFAULT_BACKUP, startDirectoryStore } from '../conformance/harness/tiered-storage/test-store.ts';
import { createTieredTopic, MIB } from '../conformance/harness/tiered-storage/tiered-topic.ts';

const megabytes = Number(process.env.TIERED_DECOMMISSION_MB ?? '2000');
const throttleBytesPerSecond = process.env.TIERED_DECOMMISSION_THROTTLE ?? '0';
const topic = 'events';
const partitions = 4;
const segmentBytes = 32 * MIB;
const boundMs = 600_000;
const POLL_MS = 50;

export const title = `decommission of a broker with ${megabytes} MB in ${partitions} partitions, segments of ${segmentBytes / MIB} MiB`;
export const needs: Prerequisite[] = ['kcat'];

function fill(cluster: Cluster) {
  const megabyte = Array.from({ length: 1_000 }, (_, key) => `${key}:${randomBytes(495).toString('hex')}\n`).join('');
  const write = (stdin: Writable) => Readable.from(Array<string>(megabytes).fill(megabyte)).pipe(stdin);
  return produceLines(cluster.bootstrap, topic, write, { isKeyed: true, timeoutMs: boundMs });
}

function bytesOn(cluster: Cluster, id: number) {
  const files = globSync(join(cluster.data, `broker-${id}`, `${topic}-*`, '*.log'));
  return files.reduce((sum, path) => sum + statSync(path).size, 0);
}

/** Waits until a new replica would copy no more than the active segments. */
function untilUploaded(call: ReturnType<typeof gatewayCaller>) {
  const request = { name: `topics/${topic}`, replicationFactor: 3, validateOnly: true };
  const plannedBytes = async () =>
    Number((await call('TopicService/SetReplicationFactor', request)).plan!.sizeBytes ?? 0);
  return until('the uploads', boundMs, async () => (await plannedBytes()) <= partitions * segmentBytes);
}

async function measure(isTiered: boolean) {
  const store = startDirectoryStore();
  let cluster;
  try {
    const set = ['follower.fetch.last.tiered.offset.enable=true', ...DEFAULT_BACKUP];
    cluster = await startCluster(store.clusterOptions({ controllers: 1, brokers: 2, gateways: 1, set }));
    const call = gatewayCaller(cluster);
    const configs = {
      'remote.storage.enable': `${isTiered}`,
      'segment.bytes': segmentBytes,
      'local.retention.bytes': -2,
    };
    await createTieredTopic(cluster, topic, { partitions, configs });
    await fill(cluster);
    await addBroker(cluster, { id: 3, model: 1 });
    await cluster.isReady('broker', 3, boundMs);
    if (isTiered) await untilUploaded(call);
    const startMs = performance.now();
    await call('BrokerService/DecommissionBroker', { nodeIds: [1], throttleBytesPerSecond });
    while ((await call('BrokerService/GetBroker', { name: 'brokers/1' })).broker!.mode !== 'MODE_DECOMMISSIONED') {
      expect(performance.now() - startMs < boundMs, 'the decommission has not ended');
      await delay(POLL_MS);
    }
    return { seconds: (performance.now() - startMs) / 1000, copiedBytes: bytesOn(cluster, 3) };
  } finally {
    await cluster?.stop();
    await store.stop();
  }
}

export async function run(print: Note) {
  const report = async (name: string, isTiered: boolean) => {
    const { seconds, copiedBytes } = await measure(isTiered);
    print(`${name}: ${seconds.toFixed(2)} s, ${Math.round(copiedBytes / 1e6)} MB copied`);
    return seconds;
  };
  const plain = await report('without tiering', false);
  const tiered = await report('with tiering', true);
  print(`ratio: ${(tiered / plain).toFixed(3)} (target: at most 0.1)`);
}
