import { coversName, type Acl } from '@milena/metadata';
import { addressBytes, isInRange } from '@milena/model';
import type { AclIndex } from './acl-index';

/** Who a client is that has not said. */
export const ANONYMOUS = 'User:ANONYMOUS';
const EVERYBODY = 'User:*';

/** What is decided by. */
export interface AccessRules {
  readonly acls: AclIndex;
  readonly superUsers: readonly string[];
  /** `allow.everyone.if.no.acl.found` */
  readonly allowsWithoutAcl: boolean;
}

/** Who asks, and from which address. */
export type Caller = Pick<Acl, 'principal' | 'host'>;

/** What is asked for. */
export type Action = Pick<Acl, 'operation' | 'resourceType' | 'resourceName'>;

/** A decision with what has made it. */
export interface Verdict {
  readonly isAllowed: boolean;
  readonly by: Acl | 'super.users' | 'allow.everyone.if.no.acl.found' | 'no ACL allows it';
}

/** Who is allowed one of these may do that too; to deny them does not deny it. */
const IMPLIED_BY: Partial<Record<Acl['operation'], readonly Acl['operation'][]>> = {
  DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
};

/** Java writes an address of IPv6 out, Node shortens it. */
function isSameHost(left: string, right: string): boolean {
  if (left === right) return true;
  const bytes = left.includes(':') ? addressBytes(left) : undefined;
  return bytes !== undefined && bytes.join() === addressBytes(right)?.join();
}

function coversHost(aclHost: string, address: string): boolean {
  return aclHost === '*' || (aclHost.includes('/') ? isInRange(address, aclHost) : isSameHost(aclHost, address));
}

function applies(acl: Acl, { principal, host }: Caller, operation: Acl['operation']): boolean {
  if (acl.principal !== principal && acl.principal !== EVERYBODY) return false;
  if (!coversHost(acl.host, host)) return false;
  if (acl.operation === operation || acl.operation === 'ALL') return true;
  return acl.permissionType === 'ALLOW' && IMPLIED_BY[operation]?.includes(acl.operation) === true;
}

/** Super users may; else any ACL that denies decides, then any that allows (KIP-801). */
export function decideAccess(rules: AccessRules, caller: Caller, action: Action): Verdict {
  if (rules.superUsers.includes(caller.principal)) return { isAllowed: true, by: 'super.users' };
  const about = rules.acls.about(action.resourceType, action.resourceName);
  if (about.length === 0 && rules.allowsWithoutAcl) return { isAllowed: true, by: 'allow.everyone.if.no.acl.found' };
  const applying = about.filter((acl) => applies(acl, caller, action.operation));
  const by = applying.find(({ permissionType }) => permissionType === 'DENY') ?? applying[0];
  return { isAllowed: by?.permissionType === 'ALLOW', by: by ?? 'no ACL allows it' };
}

/** Whether there can be a topic that a caller may write to, which is enough to be an idempotent producer (KIP-679). */
export function writesSomeTopic(rules: AccessRules, caller: Caller): boolean {
  const own = [caller.principal, EVERYBODY].flatMap((principal) => rules.acls.naming(principal));
  // No ACL names a topic that ends so: it stands for any that begins with the rest.
  const names = own.map((acl) =>
    coversName(acl, `${acl.resourceName}\0`) ? `${acl.resourceName}\0` : acl.resourceName,
  );
  return ['\0', ...names].some(
    (resourceName) =>
      decideAccess(rules, caller, { operation: 'WRITE', resourceType: 'TOPIC', resourceName }).isAllowed,
  );
}

/** The principals in the text of `super.users`. */
export function superUsersIn(text: string): readonly string[] {
  return text.split(';').map((principal) => principal.trim());
}
