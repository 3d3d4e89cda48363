// Kills or pauses a partition leader under load, and measures the failover.
import { partitionsOf } from './clients/kcat.ts';
import type { Load } from './clients/load.ts';
import { milenaJson, type Cluster } from './cluster.ts';
import { untilFullIsr } from './hung-brokers.ts';
import { until } from './process.ts';

const withinMs = 60_000;
/** A process may handle a request just after the signal was sent. */
const SIGNAL_DELIVERY_MS = 5;

/** The clock of the load's rows. */
const monotonicMs = () => Number(process.hrtime.bigint()) / 1e6;

/** Moves every leadership back to its preferred replica, so that each broker leads a partition again. */
export const electPreferredLeaders = (bootstrap: string) =>
  milenaJson('topic', 'elect-leader', '--bootstrap-server', bootstrap);

/**
 * Sends `signal` (SIGKILL or SIGSTOP) to broker `id`, which must lead a partition of `topic`, and brings it back
 * afterwards. Returns the milliseconds until another broker reports a new leader for that partition, and until `load`
 * has the acknowledgement of a record that it sent to the partition after the signal.
 */
export async function failLeader(
  cluster: Cluster,
  { load, topic, id, signal }: { load: Pick<Load, 'rows'>; topic: string; id: number; signal: 'SIGKILL' | 'SIGSTOP' },
) {
  const other = cluster.ids('broker').find((each) => each !== id)!;
  const address = cluster.listener('broker', other, 'PLAINTEXT');
  const partitions = () => partitionsOf(address, topic);
  const { partition } = (await partitions()).find(({ leader }) => leader === id)!;
  cluster.signal('broker', id, signal);
  const failedMs = monotonicMs();
  await until('a new leader', withinMs, async () => (await partitions()).every(({ leader }) => leader !== id));
  const newLeaderMs = monotonicMs() - failedMs;
  const { done } = await until('a write to the new leader', withinMs, () =>
    load.rows().find((row) => row.partition === partition && row.sent > failedMs + SIGNAL_DELIVERY_MS),
  );
  if (signal === 'SIGKILL') cluster.restart('broker', id);
  else cluster.signal('broker', id, 'SIGCONT');
  await cluster.isReady('broker', id, withinMs);
  await untilFullIsr(address, topic);
  return { newLeaderMs, writesMs: done - failedMs };
}
