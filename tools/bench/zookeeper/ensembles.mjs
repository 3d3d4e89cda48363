// Both sides of the bench, three nodes each on this machine: what clients connect to, its processes, and its leader's end.
import { startApacheZookeeper } from '../../conformance/harness/apache-zookeeper.mjs';
import { startCombinedNodes } from '../../conformance/harness/combined-nodes.mjs';

const nodes = 3;
const readyWithinMs = 60_000;
/** What ZooKeeper's own script gives a server. */
const asShipped = ['-Xmx1000m'];

/**
 * Apache ZooKeeper: every server answers clients and votes. `processes` gives pids by kind; `killLeader` kills the leader and
 * gives what starts it again and waits until the ensemble is whole.
 */
export async function startZookeeperEnsemble() {
  const ensemble = await startApacheZookeeper({ servers: nodes, javaOptions: asShipped });
  const { servers, stop } = ensemble;
  return {
    name: 'ZooKeeper',
    addresses: servers.map(({ address }) => address),
    processes: () => ({ server: servers.map(({ pid }) => pid) }),
    async killLeader() {
      const modes = await Promise.all(servers.map((server) => server.mode()));
      const leader = servers[modes.indexOf('leader')];
      await leader.kill();
      return () => {
        leader.start();
        return leader.isReady();
      };
    },
    stop,
  };
}

/** Milena: every node answers clients and votes, too. */
export async function startMilenaEnsemble() {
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
