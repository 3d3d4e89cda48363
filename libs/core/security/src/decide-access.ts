import { coversName, type Acl } from '@milena/metadata';
import { addressBytes, isInRange } from '@milena/model';
import type { AclIndex } from './acl-index';

/** The principal of an unauthenticated client. */
export const ANONYMOUS = 'User:ANONYMOUS';
export const WILDCARD_PRINCIPAL = 'User:*';

/** The ACLs and settings on which authorization decisions are based. */
export interface AccessRules {
  readonly acls: AclIndex;
  readonly superUsers: readonly string[];
  /** The value of `allow.everyone.if.no.acl.found`. */
  readonly allowsWithoutAcl: boolean;
  /** Whether a schema registry has marked a topic as its own. */
  readonly isSchemasTopic: (topic: string) => boolean;
}

/** The principal and client address of a request. */
export type Caller = Pick<Acl, 'principal' | 'host'>;

/** The host that ACLs match, of a client's `host:port`. */
export function hostOf(remoteAddress: string): string {
  return remoteAddress.replace(/^\[?(::ffff:(?=.*\.))?|\]?:\d+$/g, '');
}

/** An operation on a resource, to be authorized. */
export type Action = Pick<Acl, 'operation' | 'resourceType' | 'resourceName'>;

/** An authorization decision, with the ACL or setting that determined it. */
export interface AuthorizationDecision {
  readonly isAllowed: boolean;
  readonly by: Acl | 'super.users' | 'allow.everyone.if.no.acl.found' | 'no ACL allows it';
}

/** For each operation, the operations that imply it. Only ALLOW ACLs imply other operations; DENY ACLs do not. */
const IMPLIED_BY: Partial<Record<Acl['operation'], readonly Acl['operation'][]>> = {
  DESCRIBE: ['READ', 'WRITE', 'DELETE', 'ALTER'],
  DESCRIBE_CONFIGS: ['ALTER_CONFIGS'],
};

/** Compares IP addresses by value, because Java writes IPv6 addresses in full and Node abbreviates them. */
function isSameHost(left: string, right: string): boolean {
  if (left === right) return true;
  const bytes = left.includes(':') ? addressBytes(left) : undefined;
  return bytes !== undefined && bytes.join() === addressBytes(right)?.join();
}

function coversHost(aclHost: string, address: string): boolean {
  return aclHost === '*' || (aclHost.includes('/') ? isInRange(address, aclHost) : isSameHost(aclHost, address));
}

function applies(acl: Acl, { principal, host }: Caller, operation: Acl['operation']): boolean {
  if (acl.principal !== principal && acl.principal !== WILDCARD_PRINCIPAL) return false;
  if (!coversHost(acl.host, host)) return false;
  if (acl.operation === operation || acl.operation === 'ALL') return true;
  return acl.permissionType === 'ALLOW' && IMPLIED_BY[operation]?.includes(acl.operation) === true;
}

/** Whether an ACL on the topic `*` would let a user read or change all schemas, regardless of the ACLs of their subjects. */
function bypassesSubjects(acl: Acl, { operation, resourceType, resourceName }: Action, rules: AccessRules): boolean {
  const isWildcard = acl.resourceName === '*' && acl.patternType === 'LITERAL';
  if (!isWildcard || acl.permissionType !== 'ALLOW' || resourceType !== 'TOPIC') return false;
  return operation !== 'DESCRIBE' && operation !== 'DESCRIBE_CONFIGS' && rules.isSchemasTopic(resourceName);
}

/**
 * Authorizes an action (KIP-801). Super users are always allowed. Otherwise a matching DENY ACL wins over a matching
 * ALLOW ACL.
 */
export function decideAccess(rules: AccessRules, caller: Caller, action: Action): AuthorizationDecision {
  if (rules.superUsers.includes(caller.principal)) return { isAllowed: true, by: 'super.users' };
  const about = rules.acls.forResource(action.resourceType, action.resourceName);
  if (about.length === 0 && rules.allowsWithoutAcl) return { isAllowed: true, by: 'allow.everyone.if.no.acl.found' };
  const applying = about.filter(
    (acl) => applies(acl, caller, action.operation) && !bypassesSubjects(acl, action, rules),
  );
  const by = applying.find(({ permissionType }) => permissionType === 'DENY') ?? applying[0];
  return { isAllowed: by?.permissionType === 'ALLOW', by: by ?? 'no ACL allows it' };
}

/**
 * Whether the caller may write to at least one possible topic name, which suffices for an idempotent producer
 * (KIP-679).
 */
export function writesSomeTopic(rules: AccessRules, caller: Caller): boolean {
  const own = [caller.principal, WILDCARD_PRINCIPAL].flatMap((principal) => rules.acls.forPrincipal(principal));
  // No ACL names a topic that ends in NUL, so such a name represents any topic with that prefix.
  const names = own.map((acl) =>
    coversName(acl, `${acl.resourceName}\0`) ? `${acl.resourceName}\0` : acl.resourceName,
  );
  return ['\0', ...names].some(
    (resourceName) =>
      decideAccess(rules, caller, { operation: 'WRITE', resourceType: 'TOPIC', resourceName }).isAllowed,
  );
}

/** Parses the value of `super.users` into principals. */
export function superUsersIn(text: string): readonly string[] {
  return text.split(';').map((principal) => principal.trim());
}
