// Replicas are on different machines, a killed machine is replaced in time, and no broker outlives its supervisor.
import type { History, Entry } from '../history.ts';
import { findingOf } from './finding.ts';

const REPLICATION_FACTOR = 3;
const FAILOVER_MS_MAX = 2_000;
/** A broker that has writes with `acks=1` is fenced when its session of 9 s expires. */
const ACKS_1_FAILOVER_MS_MAX = 9_000 + FAILOVER_MS_MAX;
/** The gateway has no priority, and the failover itself keeps all cores busy. A single call has taken 2.1 s then. */
const REPORT_MS_MAX = 3_000;
/** The brokers of a killed supervisor are killed at once. A new supervisor waits this long for their locks. */
const ORPHAN_MS_MAX = 1_000;

/** While a replica moves within its machine, the partition has a fourth replica, and still spans three machines. */
const sharesMachine = ({ replicas }: Entry<'assignment'>) =>
  new Set(replicas.map(({ machine }) => machine)).size < REPLICATION_FACTOR;
const isSlow = ({ fencedMs, ms, hasAcks1 }: Entry<'failover'>) =>
  fencedMs > (hasAcks1 ? ACKS_1_FAILOVER_MS_MAX : FAILOVER_MS_MAX) || ms - fencedMs > REPORT_MS_MAX;
/** Only a supervisor that is killed cannot wait for its brokers. */
const hasOutlived = ({ ms, wasKilled }: Entry<'orphans'>) => !wasKilled || ms > ORPHAN_MS_MAX;

export function checkMachines(history: History) {
  const longest = (entries: { ms: number }[]) =>
    entries.length === 0 ? '-' : `${Math.max(...entries.map(({ ms }) => ms))} ms`;
  const failovers = history.of('failover');
  return {
    figures: {
      'new leaders after kill -9 of a machine': longest(failovers.filter(({ hasAcks1 }) => !hasAcks1)),
      'new leaders for a broker with acks=1': longest(failovers.filter(({ hasAcks1 }) => hasAcks1)),
      'longest life of a broker without its supervisor': longest(history.of('orphans')),
    },
    findings: [
      ...findingOf(
        'assignments have two replicas on one machine',
        history.of('assignment').filter(sharesMachine),
        ({ name, replicas }) => `${name} on ${replicas.map(({ id, machine }) => `${id} (${machine})`).join(', ')}`,
      ),
      ...findingOf(
        'brokers of a killed machine were replaced too late',
        failovers.filter(isSlow),
        ({ brokerId, fencedMs, ms }) => `broker ${brokerId} after ${ms} ms (fenced after ${fencedMs} ms)`,
      ),
      ...findingOf(
        'supervisors were outlived by a broker',
        history.of('orphans').filter(hasOutlived),
        ({ client, ms }) => `${client} by ${ms} ms`,
      ),
    ],
  };
}
