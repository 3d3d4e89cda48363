// Starts the two three-node ensembles, each with its client addresses, its processes and a way to kill its leader.
import { startApacheZookeeper } from '../../conformance/harness/apache-zookeeper.ts';
import { startCombinedNodes } from '../../conformance/harness/combined-nodes.ts';

export interface Ensemble {
  name: string;
  addresses: string[];
  processes: () => Record<string, number[]>;
  killLeader: () => Promise<() => Promise<unknown>>;
  stop: () => Promise<unknown>;
}

const nodes = 3;
const readyWithinMs = 60_000;
/** The heap option of ZooKeeper's start script. */
const asShipped = ['-Xmx1000m'];

/**
 * Starts Apache ZooKeeper; every server serves clients and votes. `processes` returns pids by kind. `killLeader`
 * returns a function that restarts the killed server and waits until it has rejoined.
 */
export async function startZookeeperEnsemble(): Promise<Ensemble> {
  const ensemble = await startApacheZookeeper({ servers: nodes, javaOptions: asShipped });
  const { servers, stop } = ensemble;
  return {
    name: 'ZooKeeper',
    addresses: servers.map(({ address }) => address),
    processes: () => ({ server: servers.map(({ pid }) => pid) }),
    async killLeader() {
      const modes = await Promise.all(servers.map((server) => server.mode()));
      const leader = servers[modes.indexOf('leader')]!;
      await leader.kill();
      return () => {
        leader.start();
        return leader.isReady();
      };
    },
    stop,
  };
}

/** Starts Milena; every node serves ZooKeeper clients and votes. */
export async function startMilenaEnsemble(): Promise<Ensemble> {
  const cluster = await startCombinedNodes({ count: nodes, roles: ['controller', 'zookeeper'] });
  const ids = cluster.ids('controller');
  return {
    name: 'Milena',
    addresses: ids.map((id) => cluster.listener('zookeeper', id, 'ZOOKEEPER')),
    processes: () => ({ node: ids.map((id) => cluster.pid('controller', id)) }),
    async killLeader() {
      const active = await cluster.activeController();
      await cluster.kill9('controller', active);
      return () => {
        cluster.restart('controller', active);
        return cluster.isReady('controller', active, readyWithinMs);
      };
    },
    stop: () => cluster.stop(),
  };
}
