import { STATELESS_ROLES } from '@milena/model';

/** Whether the items of `process.roles` are only stateless roles, which need no node ID and no log directory. */
export function isStatelessRoleSet(roles: readonly string[]): boolean {
  return roles.length > 0 && roles.every((role) => STATELESS_ROLES.some((each) => each === role));
}
