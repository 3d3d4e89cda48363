// Restart time of a broker with a million committed offsets, with and without its coordinator state store.
// COORDINATOR_RESTART_GROUPS (10000): with 100 offsets each
// COORDINATOR_RESTART_TIMES (1): how often each offset is committed
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as delay } from 'node:timers/promises';
import { startCluster, type Cluster } from '../../conformance/harness/cluster.ts';
import { until } from '../../conformance/harness/process.ts';
import { Brokers, commitOffsets, offsetsPerGroup, oneCoordinator } from './committed-offsets.ts';
import { Peer } from './peers.ts';
import { note } from './rounds.ts';
import type { Context } from './workloads.ts';

const groups = Number(process.env.COORDINATOR_RESTART_GROUPS ?? '10000');
const times = Number(process.env.COORDINATOR_RESTART_TIMES ?? '1');
/** Longer than the delay with which a broker writes its store. */
const idleMs = 1200;

export const title = 'Restart with a million committed offsets';
export const description = `Milena only, with its RocksDB state store and with the store deleted. One broker holds ${groups * offsetsPerGroup} offsets of ${groups} groups in one partition of \`__consumer_offsets\`. Each offset was committed ${times === 1 ? 'once, which is the worst case for the store: the log has no overwritten commits that the store could skip' : `${times} times`}. The restart is timed from SIGTERM until OffsetFetch returns the last group's offset. CPU time is counted until the broker is idle, so it includes rebuilding a deleted store. All files are in the page cache.`;

const cpuSeconds = (cluster: Cluster, id: number) =>
  new Peer('', { bootstrap: '', pids: [cluster.pid('broker', id)] }).cpuSeconds;

/** Waits until the broker has finished its background work. */
function untilIdle(cluster: Cluster, id: number) {
  return until('the broker to be idle', 120_000, async () => {
    const before = cpuSeconds(cluster, id);
    await delay(idleMs);
    return cpuSeconds(cluster, id) - before < 0.1;
  });
}

async function restart(cluster: Cluster, id: number, { deleteStore }: { deleteStore: boolean }) {
  const signalled = performance.now();
  await cluster.terminate('broker', id, 60_000);
  const shutdownMs = performance.now() - signalled;
  if (deleteStore) rmSync(join(cluster.data, `broker-${id}`, '.coordinator-state'), { recursive: true });
  const brokers = new Brokers(cluster);
  try {
    const started = performance.now();
    cluster.restart('broker', id);
    await cluster.isReady('broker', id, 60_000);
    await brokers.fetched([id], groups - 1, { pauseMs: 20 });
    const restartMs = shutdownMs + performance.now() - started;
    await untilIdle(cluster, id);
    return {
      'restart until offsets are served, s': restartMs / 1000,
      'of which shutdown, s': shutdownMs / 1000,
      'broker CPU time of the start, s': cpuSeconds(cluster, id),
    };
  } finally {
    brokers.close();
  }
}

export async function measure({ rounds, figures }: Context) {
  const cluster = await startCluster({ controllers: 1, brokers: 1, set: oneCoordinator });
  try {
    const id = cluster.ids('broker')[0]!;
    await commitOffsets(cluster, { groups, times });
    await untilIdle(cluster, id);
    for (let round = 0; round < rounds; round += 1) {
      note(figures, { name: 'Milena with its store' }, await restart(cluster, id, { deleteStore: false }));
      note(figures, { name: 'Milena without' }, await restart(cluster, id, { deleteStore: true }));
    }
  } finally {
    await cluster.stop();
  }
}
