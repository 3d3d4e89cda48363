// Kills all processes of a machine, measures when its partitions have new leaders, and creates a topic without it.
import { Agent } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { valueOf } from '../../conformance/harness/clients/metrics-page.ts';
import { ACKS_1_TOPIC } from '../clients/workload.ts';
import type { Cluster } from '../cluster/cluster.ts';
import { monitorOf } from '../cluster/milena.ts';
import type { History } from '../history.ts';
import { RECOVERY_TIMEOUT_MS, waitFor } from '../wait-for.ts';
import type { Running } from './events.ts';
import { watchProcesses } from './process-events.ts';

/** The default of `broker.fast.fencing.backoff.ms`. */
const FENCING_BACKOFF_MS = 60_000;
const POLL_MS = 50;
/** The time in which the nodes work off what the clients have sent at their full pace. */
const SETTLE_MS = 10_000;
const TOPIC = 'created-in-outage';

const leadsAcks1 = ({ partitions }: Cluster, id: number) =>
  Object.entries(partitions).some(([name, { leader }]) => leader === id && name.startsWith(`${ACKS_1_TOPIC}-`));

/** When a controller last logged that it fences this broker. The same metadata records elect the new leaders. */
const lastFencedAt = (history: History, id: number) =>
  history.of('warning').findLast(({ message }) => message.startsWith(`fencing a broker {"broker":${id},`))?.at ?? 0;

/** Waits until no earlier step excludes the machine from fast fencing (docs/operate/hung-brokers.md). */
function waitUntilFastFencingApplies({ cluster, history, node }: Running<'failover'>) {
  return waitFor(async () => {
    const fenced = node.ids.find((id) => lastFencedAt(history, id) > Date.now() - FENCING_BACKOFF_MS);
    if (fenced !== undefined) return `a controller has just fenced broker ${fenced}`;
    const { text } = await cluster.operator.request(`${monitorOf(node)}/metrics`);
    // Only a supervisor adds the label.
    const labels = (id: number) => (node.ids.length > 1 ? { node_id: `${id}` } : {});
    const consents = (id: number) => valueOf(text, 'milena_broker_fast_fencing_allowed', labels(id)) === 1;
    const id = node.ids.find((each) => !leadsAcks1(cluster, each) && !consents(each));
    return id === undefined ? undefined : `broker ${id} has no writes with acks=1, but does not allow fast fencing`;
  });
}

/**
 * Kills the machine, and adds an entry to the history for each of its brokers that led a partition. `fencedMs` ends
 * when the controller fences the broker, and `ms` with the gateway's first response in which the broker leads nothing
 * and every partition has a leader.
 */
async function killAndMeasure({ cluster, history, node, note }: Running<'failover'>) {
  const agent = new Agent({ keepAlive: true });
  async function leaderCounts() {
    const { brokers } = await cluster.callGateway('BrokerService/ListBrokers', agent);
    return new Map(brokers!.map(({ brokerId, leaderCount = 0 }) => [brokerId, leaderCount]));
  }
  const total = (counts: Map<number | undefined, number>) =>
    [...counts.values()].reduce((sum, count) => sum + count, 0);
  const before = await leaderCounts();
  const pending = new Map(node.ids.filter((id) => before.get(id)! > 0).map((id) => [id, leadsAcks1(cluster, id)]));
  const processes = watchProcesses(node, cluster);
  const at = Date.now();
  const stopped = node.stop('SIGKILL');
  while (pending.size > 0) {
    await delay(POLL_MS);
    const counts = await leaderCounts();
    const ms = Date.now() - at;
    for (const [brokerId, hasAcks1] of pending) {
      const hasMoved = counts.get(brokerId) === 0 && total(counts) >= total(before);
      if (!hasMoved && ms < RECOVERY_TIMEOUT_MS) continue;
      const fencedAt = lastFencedAt(history, brokerId);
      const fencedMs = fencedAt < at ? ms : fencedAt - at;
      history.add({ type: 'failover', client: node.name, at, brokerId, hasAcks1, fencedMs, ms });
      const led = `${before.get(brokerId)} partitions of broker ${brokerId}${hasAcks1 ? ', with acks=1' : ''}`;
      note(`${led}: fenced after ${fencedMs} ms, new leaders reported after ${ms} ms`);
      pending.delete(brokerId);
    }
  }
  agent.destroy();
  await stopped;
  await processes.haveEnded();
}

export async function failover(event: Running<'failover'>) {
  const { cluster, clients, node } = event;
  // Otherwise the measurement would be of the queue for the cores.
  clients.setQuiet(true);
  await delay(SETTLE_MS);
  await waitUntilFastFencingApplies(event);
  await killAndMeasure(event);
  clients.setQuiet(false);
  await cluster.operator.milena(['topic', 'create', TOPIC, '--partitions', '12']);
  await cluster.operator.milena(['topic', 'add-partitions', TOPIC, '--total', '24']);
  node.start();
  // `checkMachines` sees the replicas that the observer has reported.
  await waitFor(() => (`${TOPIC}-23` in cluster.partitions ? undefined : `the observer has not seen ${TOPIC}`));
  await cluster.waitUntilHealthy();
  await cluster.operator.milena(['topic', 'delete', TOPIC]);
}
