import type { Node } from '@milena/proto/admin/node';

/** The labels of the values of `process.roles`. */
export const ROLE_LABELS: ReadonlyMap<string, string> = new Map([
  ['broker', 'Broker'],
  ['controller', 'Controller'],
  ['gateway', 'Admin gateway'],
  ['zookeeper', 'ZooKeeper shim'],
  ['registry', 'Schema registry'],
]);

/** Names a node by its main role, such as `Schema registry 401`. A node whose roles are unknown is `Node 401`. */
export function nodeLabel({ nodeId, roles }: Pick<Node, 'nodeId' | 'roles'>): string {
  if (roles.includes('broker') && roles.includes('controller')) return `Broker and controller ${nodeId}`;
  return `${[...ROLE_LABELS].find(([role]) => roles.includes(role))?.[1] ?? 'Node'} ${nodeId}`;
}
