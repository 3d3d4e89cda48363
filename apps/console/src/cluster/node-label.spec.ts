import { nodeLabel } from './node-label';

it.each([
  [['registry'], 'Schema registry 7'],
  [['gateway', 'broker'], 'Broker 7'],
  [['controller', 'broker', 'registry'], 'Broker and controller 7'],
  [[], 'Node 7'],
])('names a node with the roles %j', (roles, label) => {
  expect(nodeLabel({ nodeId: 7, roles })).toBe(label);
});
