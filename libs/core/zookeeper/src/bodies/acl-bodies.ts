import { MalformedInput } from '@milena/bytes';
import { ACL_CODES, parseAcl, type Acl } from '@milena/metadata';
import { integer, jsonBody, listOf, mapOf, readJsonBody, required, text } from './json';

/** The resource pattern whose ACLs share one znode. */
export type AclResource = Pick<Acl, 'resourceType' | 'patternType' | 'resourceName'>;

/** Converts an enum name to its spelling in ACL znodes: `TRANSACTIONAL_ID` becomes `TransactionalId`. */
export function aclWord(name: string): string {
  return name.toLowerCase().replace(/(?:^|_)(.)/g, (_, first: string) => first.toUpperCase());
}

/** Encodes /kafka-acl/<type>/<name> or /kafka-acl-extended/prefixed/<type>/<name>, version 1. */
export function aclBody(acls: readonly Acl[]): Buffer {
  const entries = acls.map(({ principal, permissionType, operation, host }) => {
    return { principal, permissionType: aclWord(permissionType), operation: aclWord(operation), host };
  });
  return jsonBody({ version: 1, acls: entries });
}

/** Parses the ACL znode of a resource. As in Kafka, a znode without data has no ACLs. Throws MalformedInput. */
export function readAclBody(data: Buffer | undefined, resource: AclResource): readonly Acl[] {
  if (data === undefined || data.length === 0) return [];
  const fields = readJsonBody(data);
  const version = required(fields, 'version', integer);
  if (version !== 1) throw new MalformedInput(`unsupported version ${version}`);
  return required(fields, 'acls', listOf(mapOf(text))).map((entry) => {
    const field = (name: string): string => required(Object.fromEntries(entry), name, text);
    const host = field('host');
    // Kafka 3.x matches such a host with no client. Milena would read it as a CIDR range, and allow more.
    if (host.includes('/')) throw new MalformedInput(`host '${host}' is not an IP address or *`);
    const acl = parseAcl({
      ...resource,
      principal: field('principal'),
      host,
      operation: enumName(ACL_CODES.operation, field('operation')),
      permissionType: enumName(ACL_CODES.permissionType, field('permissionType')),
    });
    if (!acl.ok) throw new MalformedInput(acl.error.message);
    return acl.value;
  });
}

/** Encodes the change notification for the ACLs of a resource. Literal patterns use the format from before KIP-290. */
export function aclChangeBody({ resourceType, patternType, resourceName: name }: AclResource): Buffer {
  if (patternType === 'LITERAL') return Buffer.from(`${resourceType}:${name}`);
  return jsonBody({ version: 1, resourceType, name, patternType });
}

function enumName(codes: object, word: string): string {
  return Object.keys(codes).find((name) => aclWord(name) === word) ?? word;
}
