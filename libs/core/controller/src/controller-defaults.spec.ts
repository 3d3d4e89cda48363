import { resolveServerConfig } from '@milena/config-schema';
import { controllerDefaults } from './controller-defaults';

const KRAFT = { 'process.roles': 'controller', 'node.id': '1', 'controller.listener.names': 'CONTROLLER' };
const KEY = 'replica.placement.shared.machine.enable';

it.each<[Record<string, string>, boolean]>([
  [{ ...KRAFT, 'controller.quorum.voters': '1@a:1,2@a:2' }, true],
  [{ ...KRAFT, 'controller.quorum.voters': '1@a:1,2@b:1' }, false],
  [{ ...KRAFT, 'controller.quorum.bootstrap.servers': 'localhost:1,127.0.0.2:2,[::1]:3' }, true],
  [{ ...KRAFT, 'controller.quorum.bootstrap.servers': 'a:1,b:1' }, false],
  [{ ...KRAFT, 'controller.quorum.bootstrap.servers': 'a:1,b:1', [KEY]: 'true' }, true],
  [{ ...KRAFT, 'controller.quorum.bootstrap.servers': 'a:1', [KEY]: 'false' }, false],
  [{ ...KRAFT, 'controller.quorum.bootstrap.servers': 'balancer:1', listeners: 'CONTROLLER://a:1' }, false],
  [{ ...KRAFT, 'controller.quorum.bootstrap.servers': 'a:1', listeners: 'CONTROLLER://a:1' }, true],
  [{ ...KRAFT, 'controller.quorum.bootstrap.servers': 'a:1', 'advertised.listeners': 'CONTROLLER://a:1' }, true],
  [{ 'broker.id': '1', 'zookeeper.connect': 'balancer:1/kafka' }, false],
  [{ 'broker.id': '1', 'zookeeper.connect': 'localhost/kafka' }, true],
  [{ 'broker.id': '1', 'zookeeper.connect': 'a:1,a:2/kafka', listeners: 'PLAINTEXT://a:3' }, true],
  [{ 'broker.id': '1', 'zookeeper.connect': 'a,b/kafka' }, false],
])('with %j, replicas may share a machine: %s', (keys, isAllowed) => {
  const origin = { source: 'file', place: 'server.properties' } as const;
  const resolved = resolveServerConfig(Object.entries(keys).map(([key, text]) => ({ key, text, origin })));
  expect(resolved.ok && controllerDefaults(resolved.config).allowsSharedMachines).toBe(isAllowed);
  expect(resolved.ok).toBe(true);
});
