import { monitorText } from './monitor.ts';
import type { LabNode } from './lab-node.ts';

/** RPCs that are not metadata traffic: periodic heartbeats, replication of records, and the lab's own health checks. */
const NOT_COUNTED = /Heartbeat|ReplicaService|Health/;

/** The metadata requests sent and the znodes written by nodes since they started. */
export interface TrafficCounts {
  readonly requests: number;
  readonly znodes: number;
}

/** Sums the traffic counters of the nodes. */
export async function trafficOf(nodes: readonly LabNode[]): Promise<TrafficCounts> {
  const names = ['rpc_client_requests_total', 'zookeeper_client_znodes_written_total'];
  const lines = (await Promise.all(nodes.map((node) => monitorText(node, names)))).join('').split('\n');
  const sum = (name: string) =>
    lines
      .filter((line) => line.startsWith(`${name}{`) && !NOT_COUNTED.test(line))
      .reduce((total, line) => total + Number(line.slice(line.lastIndexOf(' '))), 0);
  return { requests: sum('rpc_client_requests_total'), znodes: sum('zookeeper_client_znodes_written_total') };
}
