/** Whether the items of `process.roles` are only gateway and zookeeper, which need no node ID and no log directory. */
export function isStatelessRoleSet(roles: readonly string[]): boolean {
  return roles.length > 0 && roles.every((role) => role === 'gateway' || role === 'zookeeper');
}
