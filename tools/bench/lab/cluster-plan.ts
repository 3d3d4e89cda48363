import { MONITOR } from '../../../apps/milena/src/dev/dev-kinds.ts';
import {
  dynamicQuorum,
  listenersText,
  nodeProperties,
  type Listeners,
} from '../../conformance/harness/node-properties.ts';
import type { Properties } from '../../conformance/harness/properties.ts';

const HOST = '127.0.0.1';
const BROKER_IDS = [1, 2, 3];
const ZOOKEEPER_ID = 101;
/** Size limit of the shim's znode tree. Each partition needs two znodes of about 0.5 KB. */
const TREE_BYTES_MAX = `${256 * 1024 * 1024}`;
/** Disables automatic leader rebalancing, so that only the experiment moves leadership. */
const NO_LEADER_REBALANCE = { 'auto.leader.rebalance.enable': 'false' };

/** The plan of one cluster process: its listeners (`host:port` by name) and its Kafka config. */
export interface NodePlan {
  readonly role: 'broker' | 'zookeeper';
  readonly id: number;
  readonly listeners: Listeners;
  readonly settings: Readonly<Record<string, string>>;
}

/** Maximum number of ports that a cluster needs. */
export const PORTS_MAX = 4 * (BROKER_IDS.length + 1);

/** Plans three combined broker and controller nodes, so that killing a node kills both roles, as in ZooKeeper mode. */
export function kraftPlan(ports: Iterator<number>): readonly NodePlan[] {
  const places = BROKER_IDS.map((id) => ({
    id,
    listeners: listen(ports, ['PLAINTEXT', 'INTERNAL', 'CONTROLLER', MONITOR]),
  }));
  const quorum = places.map(({ listeners }) => listeners['CONTROLLER'] ?? '');
  return places.map(({ id, listeners }) => ({
    role: 'broker',
    id,
    listeners,
    settings: {
      ...nodeProperties({ roles: ['broker', 'controller'], id, listeners }),
      'advertised.listeners': listenersText(listeners, ['PLAINTEXT', 'INTERNAL']),
      'inter.broker.listener.name': 'INTERNAL',
      ...dynamicQuorum(quorum),
      ...NO_LEADER_REBALANCE,
    } satisfies Properties,
  }));
}

/** Plans three brokers that store their metadata in the ZooKeeper at `connect`. */
export function zookeeperModePlan(ports: Iterator<number>, connect: string): readonly NodePlan[] {
  return BROKER_IDS.map((id) => {
    const listeners = listen(ports, ['PLAINTEXT', 'INTERNAL', MONITOR]);
    const settings = {
      'broker.id': `${id}`,
      'zookeeper.connect': connect,
      ...nodeProperties({ listeners }),
      ...NO_LEADER_REBALANCE,
    } satisfies Properties;
    return { role: 'broker', id, listeners, settings };
  });
}

/** Plans the built-in ZooKeeper: a shim and the controller that stores its znodes, in one process. */
export function zookeeperPlan(ports: Iterator<number>): NodePlan {
  const listeners = listen(ports, ['ZOOKEEPER', 'GRPC', 'CONTROLLER', MONITOR]);
  const settings = {
    ...nodeProperties({ roles: ['controller', 'zookeeper'], id: ZOOKEEPER_ID, listeners }),
    'zookeeper.tree.bytes.max': TREE_BYTES_MAX,
    ...dynamicQuorum([listeners['CONTROLLER'] ?? '']),
  } satisfies Properties;
  return { role: 'zookeeper', id: ZOOKEEPER_ID, listeners, settings };
}

function listen(ports: Iterator<number>, names: readonly string[]): NodePlan['listeners'] {
  return Object.fromEntries(names.map((name) => [name, `${HOST}:${ports.next().value}`]));
}
