import type * as ReservePort from '../../../libs/adapter/platform-node/src/reserve-port.ts';
import { loadSource } from '../../generate/load-source.ts';
import type { Cluster } from './cluster.ts';

const { portProblem }: typeof ReservePort = await loadSource('libs/adapter/platform-node/src/reserve-port.ts');

/** A `broker.port.step` at which the ports of two more brokers are free beside broker `id` of a cluster. */
export async function freePortStep(cluster: Cluster, id: number) {
  const { monitor, ...listeners } = cluster.process('broker', id).listeners;
  const ports = Object.values(listeners).map((address) => Number(address.split(':')[1]));
  for (let step = 100; step < 200; step += 1) {
    const derived = ports.flatMap((port) => [port + step, port + 2 * step]);
    const problems = await Promise.all(derived.map((port) => portProblem('127.0.0.1', port)));
    if (problems.every((problem) => problem === undefined)) return step;
  }
  throw new Error(`no free ports near ${ports.join()} and ${monitor}`);
}
