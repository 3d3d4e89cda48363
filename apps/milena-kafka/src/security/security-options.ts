import { randomUUID } from 'node:crypto';
import { CLUSTER_RESOURCE, parseAcl, type Acl } from '@milena/metadata';
import { checkPropertyNames } from '@milena/seed';
import type { KafkaOptions } from '../api/options';

const RESOURCE_TYPES = {
  topic: 'TOPIC',
  group: 'GROUP',
  transactionalId: 'TRANSACTIONAL_ID',
  cluster: 'CLUSTER',
} as const;
const RESOURCES = Object.keys(RESOURCE_TYPES) as readonly (keyof typeof RESOURCE_TYPES)[];
/** Each user costs two password hashes or an RSA key. */
const USERS_MAX = 100;

/** The options `tls`, `users` and `acls`, validated. */
export interface SecurityOptions {
  readonly hasTls: boolean;
  /** Whether the users authenticate with certificates instead of passwords. */
  readonly hasClientCertificates: boolean;
  /** Whether there are users who authenticate with passwords. */
  readonly hasPasswords: boolean;
  /** Passwords by user name. */
  readonly users: ReadonlyMap<string, string>;
  /** Undefined if the cluster has no authorizer. */
  readonly acls: readonly Acl[] | undefined;
}

/** Validates the security options, and generates the missing passwords. Throws on the first invalid option. */
export function parseSecurity({ tls = false, users: givenUsers, acls, config = {} }: KafkaOptions): SecurityOptions {
  if (typeof tls !== 'boolean') checkPropertyNames(tls, ['clientCertificates'], 'the option tls');
  const hasClientCertificates =
    typeof tls === 'object' && checkedFlag('tls.clientCertificates', tls.clientCertificates);
  const users = parseUsers(givenUsers);
  const hasOwnSasl = 'sasl.enabled.mechanisms' in config;
  if (hasClientCertificates && (users.size === 0 || hasOwnSasl))
    throw new Error('tls.clientCertificates needs the option users, and excludes sasl.enabled.mechanisms');
  if (acls !== undefined && !Array.isArray(acls)) throw new Error('acls must be a list');
  // With its own SASL configuration, a test has users that the option does not list.
  const known = hasOwnSasl ? undefined : ['*', ...(users.size > 0 ? users.keys() : ['ANONYMOUS'])];
  const parsed = acls?.flatMap((acl: unknown, index) => parseAcls(acl, `acls[${index}]`, known));
  const hasPasswords = users.size > 0 && !hasClientCertificates;
  return { hasTls: tls !== false, hasClientCertificates, hasPasswords, users, acls: parsed };
}

function checkedFlag(name: string, value: unknown = false): boolean {
  if (typeof value !== 'boolean') throw new Error(`${name} must be true or false, got ${JSON.stringify(value)}`);
  return value;
}

function parseUsers(given: unknown): ReadonlyMap<string, string> {
  if (given === undefined) return new Map();
  if (typeof given !== 'object' || given === null)
    throw new Error('users must be a list of names, or an object with passwords by name');
  const entries = Array.isArray(given) ? given.map((name: unknown) => [name, randomUUID()]) : Object.entries(given);
  if (entries.length === 0 || entries.length > USERS_MAX) throw new Error(`users must have 1 to ${USERS_MAX} entries`);
  const users = new Map<string, string>();
  for (const [name, password] of entries as readonly (readonly unknown[])[]) {
    // The other characters would need escapes in a certificate's subject.
    if (typeof name !== 'string' || !/^[\w.@-]{1,64}$/.test(name))
      throw new Error(`users: ${JSON.stringify(name)} must have 1 to 64 letters, digits or the characters _.@-`);
    if (typeof password !== 'string' || password === '')
      throw new Error(`users: the password of ${name} must be a string that is not empty`);
    users.set(name, password);
  }
  return users;
}

function parseAcls(given: unknown, name: string, knownUsers: readonly string[] | undefined): readonly Acl[] {
  checkPropertyNames(given, ['user', 'operations', ...RESOURCES, 'prefixed', 'deny'], name);
  const { user, operations } = given;
  if (typeof user !== 'string' || knownUsers?.includes(user) === false)
    throw new Error(`${name}: user must be ${knownUsers?.join(' or ') ?? 'a name'}, got ${JSON.stringify(user)}`);
  if (!Array.isArray(operations) || operations.length === 0)
    throw new Error(`${name}: operations must be a list, such as ['Read', 'Write']`);
  const [resource, ...others] = RESOURCES.filter((each) => given[each] !== undefined);
  const resourceName =
    resource === 'cluster' ? given.cluster === true && CLUSTER_RESOURCE : resource && given[resource];
  if (resource === undefined || others.length > 0 || typeof resourceName !== 'string')
    throw new Error(`${name} must have exactly one of topic, group and transactionalId as a string, or cluster: true`);
  return operations.map((operation: unknown) => {
    const acl = parseAcl({
      resourceType: RESOURCE_TYPES[resource],
      resourceName,
      patternType: checkedFlag(`${name}.prefixed`, given.prefixed) ? 'PREFIXED' : 'LITERAL',
      principal: `User:${user}`,
      host: '*',
      operation: String(operation).replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_'),
      permissionType: checkedFlag(`${name}.deny`, given.deny) ? 'DENY' : 'ALLOW',
    });
    if (!acl.ok) throw new Error(`${name}, operation ${String(operation)}: ${acl.error.message}`);
    return acl.value;
  });
}
