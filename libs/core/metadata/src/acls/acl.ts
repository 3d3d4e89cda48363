/** The enum names of ACL fields with Kafka's numeric codes (KIP-140, KIP-290). */
export const KAFKA_ACL_CODES = {
  resourceType: { TOPIC: 2, GROUP: 3, CLUSTER: 4, TRANSACTIONAL_ID: 5, DELEGATION_TOKEN: 6, USER: 7 },
  patternType: { LITERAL: 3, PREFIXED: 4 },
  operation: {
    ALL: 2,
    READ: 3,
    WRITE: 4,
    CREATE: 5,
    DELETE: 6,
    ALTER: 7,
    DESCRIBE: 8,
    CLUSTER_ACTION: 9,
    DESCRIBE_CONFIGS: 10,
    ALTER_CONFIGS: 11,
    IDEMPOTENT_WRITE: 12,
    CREATE_TOKENS: 13,
    DESCRIBE_TOKENS: 14,
    TWO_PHASE_COMMIT: 15,
  },
  permissionType: { DENY: 2, ALLOW: 3 },
} as const;

/**
 * Kafka's ACL codes, and the resource type of the schema registry's subjects. Kafka's clients fail on a resource type
 * that they do not know, so SUBJECT never appears in the Kafka protocol. Its code leaves room for Kafka's future types.
 */
export const ACL_CODES = {
  ...KAFKA_ACL_CODES,
  resourceType: { ...KAFKA_ACL_CODES.resourceType, SUBJECT: 100 },
} as const;

/** The name of the one resource of the type CLUSTER. */
export const CLUSTER_RESOURCE = 'kafka-cluster';

/** An ACL binding: allows or denies a principal an operation on the resources that match a pattern. */
export type Acl = { readonly [Field in keyof typeof ACL_CODES]: keyof (typeof ACL_CODES)[Field] } & {
  /** The resource name or prefix. The literal name `*` matches all resources. */
  readonly resourceName: string;
  /** The principal, such as `User:alice`. `User:*` matches all users. */
  readonly principal: string;
  /** The client's IP address, a CIDR range such as `10.0.0.0/8`, or `*`. */
  readonly host: string;
};

/** A key for maps, unique per ACL; keys sort by resource. */
export function aclKey({
  resourceType,
  resourceName,
  patternType,
  principal,
  host,
  operation,
  permissionType,
}: Acl): string {
  return JSON.stringify([resourceType, resourceName, patternType, principal, host, operation, permissionType]);
}

/** An ACL as text for messages, such as `ALLOW READ on TOPIC orders* for User:alice from *`. */
export function aclText(acl: Acl): string {
  const literalNote = /.\*$/.test(acl.resourceName) ? ' (a literal name)' : '';
  const resource = `${acl.resourceType} ${acl.resourceName}${acl.patternType === 'PREFIXED' ? '*' : literalNote}`;
  return `${acl.permissionType} ${acl.operation} on ${resource} for ${acl.principal} from ${acl.host}`;
}
