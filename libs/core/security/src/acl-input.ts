import { CLUSTER_RESOURCE, parseAcl, type Acl } from '@milena/metadata';
import { addressBytes, failure, type Result } from '@milena/model';

/** An ACL as an administrator gives it to the CLI or the admin API. An empty field stands for its default. */
export type AclInput = Readonly<Record<keyof Acl, string>>;

/** Parses an ACL with the defaults of `kafka-acls`: any host, a literal name, and the name of the cluster resource. */
export function parseAclInput(input: AclInput): Result<Acl> {
  return parseAcl({
    ...input,
    resourceName: input.resourceName || (input.resourceType.toUpperCase() === 'CLUSTER' ? CLUSTER_RESOURCE : ''),
    patternType: input.patternType || 'LITERAL',
    host: input.host || '*',
    permissionType: input.permissionType || 'ALLOW',
  });
}

/**
 * Parses the request whose authorization is to be explained. Like a real request, it has one client address, one
 * operation and one resource. Fails with INVALID_REQUEST.
 */
export function parseAccessCheck(input: Omit<AclInput, 'patternType' | 'permissionType'>): Result<Acl> {
  const host = input.host || '127.0.0.1';
  if (addressBytes(host) === undefined) return invalid('host', 'must be the IP address of one client');
  if (input.operation.toUpperCase() === 'ALL') return invalid('operation', 'must be one operation, such as READ');
  return parseAclInput({ ...input, host, patternType: '', permissionType: '' });
}

function invalid(field: string, description: string): Result<never> {
  return failure('INVALID_REQUEST', `${field}: ${description}`, { violations: [{ field, description }] });
}
