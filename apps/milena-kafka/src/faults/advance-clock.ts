import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Cluster } from '../cluster/cluster';
import { untilCoordinated } from '../probes/groups';
import { partitionsOf, topicNames } from '../probes/partitions';

/**
 * The last part of a clock advance, which is stepped through timer by timer: a coordinator that detects a pause
 * suspends expiration for a second, and expiration checks run twice a second. Firing every timer of a week would take
 * minutes.
 */
const STEPPED_TAIL_MS = 2_000;
/** Maximum event loop turns per step, so that continuously active clients cannot block the clock. */
const TURNS_MAX = 1_000;

async function untilQuiet({ time, trueTime }: Cluster): Promise<void> {
  for (let turn = 0; turn < TURNS_MAX && Math.min(time.nextInMs, trueTime.nextInMs) <= 0; turn += 1) await nextTurn();
}

/** The cleaner never compacts the active segment, and a broker rolls that only when the next record arrives. */
function rollIdleSegments(cluster: Cluster): void {
  const running = cluster.brokers.filter(({ server }) => server !== undefined);
  if (running.length === 0) return;
  for (const partition of topicNames(cluster).flatMap((name) => partitionsOf(cluster, name))) {
    for (const log of running.flatMap(({ logs }) => logs?.get(partition) ?? [])) {
      const { maxTimestamp, config } = log;
      if (maxTimestamp >= 0 && cluster.time.wallMs() - maxTimestamp >= config.segmentMs) log.roll();
    }
  }
}

/** Advances the brokers' clock and waits for expiration, retention and compaction. */
export async function advanceClock(cluster: Cluster, ms: number): Promise<void> {
  const { time } = cluster;
  time.wallAheadMs += ms;
  for (let leftMs = ms; leftMs > 0;) {
    const stepMs = Math.min(leftMs, Math.max(leftMs - STEPPED_TAIL_MS, time.nextInMs, 1));
    leftMs -= stepMs;
    time.skip(stepMs);
    await untilQuiet(cluster);
  }
  for (const server of cluster.servers) server.checkFreeSpace();
  rollIdleSegments(cluster);
  const compacted = Promise.all(cluster.servers.map((server) => server.compactLogs()));
  await cluster.activity.race(compacted, 'the log cleaner has not finished');
  await untilCoordinated(cluster);
}
