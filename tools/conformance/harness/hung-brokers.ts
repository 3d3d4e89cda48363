// Pauses a broker with SIGSTOP and measures how long the cluster takes to continue without it.
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { metadataOf, partitionsOf, produce } from './clients/kcat.ts';
import { monitorPage, valueOf } from './clients/metrics-page.ts';
import type { Cluster } from './cluster.ts';
import { expect, until } from './process.ts';

const withinMs = 60_000;
const HEARTBEAT_INTERVAL_MS = 500;

/** Waits until every partition of `topic` has all its replicas in the ISR. */
export const untilFullIsr = (address: string, topic: string) =>
  until(`a full ISR in ${topic}`, withinMs, async () => {
    const partitions = await partitionsOf(address, topic);
    return partitions.length > 0 && partitions.every(({ isrs, replicas }) => isrs.length === replicas.length);
  });

/**
 * Pauses broker `id`, which must lead one partition of `topic` and follow another, and resumes it afterwards. Returns
 * the milliseconds until another broker reports new leaders, and until a write with acks=all to a partition that the
 * paused broker follows is acknowledged.
 */
export async function hangBroker({
  bootstrap,
  topic,
  id,
  pid,
}: {
  bootstrap: string;
  topic: string;
  id: number;
  pid: number;
}) {
  const { brokers, topics } = await metadataOf(bootstrap, topic);
  const followed = topics[0]!.partitions.find(({ leader }) => leader !== id)!;
  expect(
    topics[0]!.partitions.some(({ leader }) => leader === id),
    `broker ${id} leads no partition of ${topic}`,
  );
  const { name: address } = brokers.find((broker) => broker.id === followed.leader)!;
  const hasNewLeaders = async () =>
    (await partitionsOf(address, topic)).every(({ leader }) => ![id, -1].includes(leader));
  const write = { partition: followed.partition, settings: ['acks=all'], timeoutMs: withinMs };
  const pausedAt = performance.now();
  const elapsed = () => performance.now() - pausedAt;
  process.kill(pid, 'SIGSTOP');
  const [newLeadersMs, acksAllMs] = await Promise.all([
    until(`new leaders in place of broker ${id}`, withinMs, hasNewLeaders).then(elapsed),
    produce(address, topic, 'record\n', write).then(elapsed),
  ]).finally(() => process.kill(pid, 'SIGCONT'));
  await untilFullIsr(address, topic);
  return { newLeadersMs, acksAllMs };
}

/** Waits until the controller may fence each of the cluster's brokers early, so that a lack of fencings is a result. */
export async function untilFastFencingAllowed(cluster: Cluster) {
  await until('every broker to allow fast fencing', withinMs, async () => {
    const pages = await Promise.all(
      cluster.ids('broker').map((id) => monitorPage(cluster.monitor('broker', id), '/metrics')),
    );
    return pages.every(({ text }) => valueOf(text, 'milena_broker_fast_fencing_allowed') === 1);
  });
  // The controller does not count a consent in the heartbeat that unfences a broker.
  await delay(HEARTBEAT_INTERVAL_MS);
}

/** Returns what all controllers have counted: fencings, the quorum's epoch, and the longest gap between heartbeats. */
export async function fencingMetrics(cluster: Cluster) {
  const pages = await Promise.all(
    cluster.ids('controller').map((id) => monitorPage(cluster.monitor('controller', id), '/metrics')),
  );
  const values = (name: string, labels?: Record<string, string>) =>
    pages.map(({ text }) => {
      const value = valueOf(text, name, labels);
      expect(value !== undefined, `a controller lacks the metric ${name}`);
      return value;
    });
  const causes = ['session timeout', 'missed heartbeats', 'connection lost'];
  const fencings = causes.flatMap((cause) => values('milena_controller_broker_fencings_total', { cause }));
  return {
    fencings: fencings.reduce((sum, count) => sum + count),
    epoch: cluster.hasQuorum ? Math.max(...values('kafka_server_raftmetrics_current_epoch')) : 0,
    heartbeatGapMs: Math.round(1000 * Math.max(...values('milena_controller_broker_heartbeat_gap_max_seconds'))),
  };
}
