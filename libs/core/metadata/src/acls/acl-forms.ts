import { MalformedInput } from '@milena/bytes';
import { addressBytes, failure, isRange, success, type Result } from '@milena/model';
import { ACL_CODES, CLUSTER_RESOURCE, KAFKA_ACL_CODES, type Acl } from './acl';

type AclEnumField = keyof typeof ACL_CODES;
type AclCodes = typeof KAFKA_ACL_CODES;

/** An ACL with Kafka's numeric codes in place of enum names, as in the protocol and in metadata records. */
export type NumberedAcl = Omit<Acl, AclEnumField> & Readonly<Record<AclEnumField, number>>;

type GivenAcl = Omit<Acl, AclEnumField> & Readonly<Record<AclEnumField, number | string>>;

const ENUM_FIELDS = Object.keys(ACL_CODES) as readonly AclEnumField[];
/** Maximum combined length of an ACL's resource name, principal and host. */
const CHARACTERS_MAX = 2_000;
const IPV4_MAPPED_PREFIX = '0,0,0,0,0,0,0,0,0,0,255,255';

/** Converts an ACL's enum names to Kafka's numeric codes. */
export function numberedAcl({ resourceName, principal, host, ...words }: Acl): NumberedAcl {
  return {
    resourceName,
    principal,
    host,
    resourceType: ACL_CODES.resourceType[words.resourceType],
    patternType: ACL_CODES.patternType[words.patternType],
    operation: ACL_CODES.operation[words.operation],
    permissionType: ACL_CODES.permissionType[words.permissionType],
  };
}

/** Parses and validates a new ACL, given as numeric codes or case-insensitive names. Fails with INVALID_REQUEST. */
export function parseAcl(given: GivenAcl, codes: AclCodes = ACL_CODES): Result<Acl> {
  // Only a new ACL is checked for this: the metadata log may hold older ones with an empty host.
  return given.host === '' ? failure('INVALID_REQUEST', 'the host of an ACL may not be empty') : aclOf(given, codes);
}

/** Parses a new ACL from the Kafka protocol, which has no resource type SUBJECT. Fails with INVALID_REQUEST. */
export function parseKafkaAcl(given: NumberedAcl): Result<Acl> {
  return parseAcl(given, KAFKA_ACL_CODES);
}

function aclOf(given: GivenAcl, codes: AclCodes): Result<Acl> {
  const { resourceName, principal, host } = given;
  const acl = {
    resourceName,
    principal,
    host,
    resourceType: enumName(codes.resourceType, given.resourceType),
    patternType: enumName(codes.patternType, given.patternType),
    operation: enumName(codes.operation, given.operation),
    permissionType: enumName(codes.permissionType, given.permissionType),
  };
  const unknown = ENUM_FIELDS.find((field) => acl[field] === undefined);
  if (unknown !== undefined)
    return failure('INVALID_REQUEST', `${unknown} must be one of ${Object.keys(codes[unknown]).join(', ')}`);
  const problem = problemOf(acl as Acl);
  return problem === undefined ? success(acl as Acl) : failure('INVALID_REQUEST', problem);
}

/** Finds an enum name by its code or by any spelling. Every node calls this four times for each ACL that it replays. */
function enumName(codes: Readonly<Record<string, number>>, given: number | string): string | undefined {
  const spelled = typeof given === 'string' ? given.toUpperCase().replaceAll('-', '_') : undefined;
  return Object.keys(codes).find((name) => name === spelled || codes[name] === given);
}

/** Parses an ACL from a metadata record or from another node. Throws MalformedInput if it is invalid. */
export function readAcl(numbered: NumberedAcl): Acl {
  const acl = aclOf(numbered, ACL_CODES);
  if (!acl.ok) throw new MalformedInput(acl.error.message);
  return acl.value;
}

function problemOf({ resourceType, resourceName, principal, host }: Acl): string | undefined {
  if (resourceName === '') return 'the resource name must not be empty';
  if (resourceType === 'CLUSTER' && resourceName !== CLUSTER_RESOURCE)
    return `the name of the CLUSTER resource must be ${CLUSTER_RESOURCE}`;
  if (!principal.includes(':')) return 'the principal must have the form type:name, such as User:alice';
  const isLong = resourceName.length + principal.length + host.length > CHARACTERS_MAX;
  if (isLong) return `an ACL must not exceed ${CHARACTERS_MAX} characters`;
  return host.includes('/') && !isCidr(host)
    ? `host '${host}' is not valid CIDR notation, such as 10.0.0.0/8 or 2001:db8::/32`
    : undefined;
}

/** Whether the host is a valid CIDR range. As in Kafka, IPv4-mapped ranges are invalid: such clients count as IPv4. */
function isCidr(host: string): boolean {
  if (!isRange(host)) return false;
  if (!host.includes(':')) return /\/\d{1,2}$/.test(host);
  const bytes = addressBytes(host.slice(0, host.indexOf('/')));
  return bytes?.length === 16 && bytes.slice(0, 12).join() !== IPV4_MAPPED_PREFIX;
}
