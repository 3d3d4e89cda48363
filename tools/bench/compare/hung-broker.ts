// Failover after a broker hangs: its process is paused, so its connections stay open.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { hangBroker, untilFullIsr } from '../../conformance/harness/hung-brokers.ts';
import { until } from '../../conformance/harness/process.ts';
import { withTopic } from './loads.ts';
import { settings, withPeers, type Peer } from './peers.ts';
import { runRounds } from './rounds.ts';
import type { Context } from './workloads.ts';

/** Kafka's heartbeat interval. A random wait of up to this time makes the pause begin anywhere between two heartbeats. */
const heartbeatIntervalMs = 2_000;
/** The longest time between two Fetch responses of an idle quorum. */
const fetchWaitMs = 500;
const withinMs = 60_000;

export const title = 'A broker hangs';

export const description = `One of three nodes is paused with SIGSTOP: in the first two rows a broker that leads and follows partitions with three replicas, and in the third the active controller. Both systems have their default timeouts, except for Milena's \`broker.fast.fencing.backoff.ms=0\`, because the rounds pause the same broker repeatedly.

Milena is no faster than Kafka if the paused broker receives writes with \`acks=1\` or is in an ISR that cannot spare it. Clients notice a new leader only after their own timeouts: see [hung brokers](../operate/hung-brokers.md).`;

/** The leader of the quorum that a node has persisted, or -1. Both sides write this file in the same format. */
function quorumLeader(logDir: string) {
  const text = readFileSync(join(logDir, '__cluster_metadata-0', 'quorum-state'), 'utf8');
  return Number(/"leaderId":\s*(-?\d+)/.exec(text)?.[1] ?? -1);
}

/** Waits until all nodes agree on the active controller, and returns its ID. */
const activeController = ({ logDirs }: Peer) =>
  until('an active controller', withinMs, () => {
    const [first, ...others] = logDirs.map(quorumLeader);
    return first !== -1 && others.every((id) => id === first) ? first : undefined;
  });

async function hangActiveController(peer: Peer) {
  const id = await activeController(peer);
  await delay(Math.random() * fetchWaitMs);
  const pausedAt = performance.now();
  process.kill(peer.pids[id - 1]!, 'SIGSTOP');
  try {
    const isReplaced = () => peer.logDirs.some((logDir) => ![id, -1].includes(quorumLeader(logDir)));
    await until('another active controller', withinMs, isReplaced);
    return { 'new active controller, s': (performance.now() - pausedAt) / 1e3 };
  } finally {
    process.kill(peer.pids[id - 1]!, 'SIGCONT');
  }
}

const hangOtherBroker = (peer: Peer) =>
  withTopic(peer, {}, async (topic) => {
    const { bootstrap, pids } = peer;
    const id = ((await activeController(peer)) % pids.length) + 1;
    await untilFullIsr(bootstrap, topic);
    await delay(Math.random() * heartbeatIntervalMs);
    const { newLeadersMs, acksAllMs } = await hangBroker({ bootstrap, topic, id, pid: pids[id - 1]! });
    return { 'new leaders, s': newLeadersMs / 1e3, 'acks=all resumes where the broker follows, s': acksAllMs / 1e3 };
  });

export function measure({ starts, rounds, figures }: Context) {
  const set = { ...settings(3), 'broker.fast.fencing.backoff.ms': '0' };
  return withPeers(starts, 3, set, async (peers) => {
    await runRounds(peers, hangOtherBroker, rounds, figures);
    await runRounds(peers, hangActiveController, rounds, figures);
  });
}
