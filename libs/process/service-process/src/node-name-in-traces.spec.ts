import { loadConfig } from '@milena/config';
import { nodeNameInTraces } from './node-name-in-traces';

const QUORUM = { KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER', KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9093' };

test.each([
  ['controller-1', { KAFKA_PROCESS_ROLES: 'controller', KAFKA_NODE_ID: '1' }],
  ['broker-2', { KAFKA_PROCESS_ROLES: 'broker', KAFKA_NODE_ID: '2' }],
  ['node-1', { KAFKA_PROCESS_ROLES: 'broker,controller', KAFKA_NODE_ID: '1' }],
  ['shim-301', { KAFKA_PROCESS_ROLES: 'zookeeper', KAFKA_NODE_ID: '301' }],
  ['gateway', { KAFKA_PROCESS_ROLES: 'gateway' }],
])('a node is named %s if it has %j', (name, variables) => {
  const environment = { ...QUORUM, ...variables };
  const loaded = loadConfig({ file: undefined, overrides: [], environment, hostname: 'localhost' });
  expect(loaded.ok ? nodeNameInTraces(loaded.config) : loaded.problems).toBe(name);
});
