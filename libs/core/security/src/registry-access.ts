import type { Acl } from '@milena/metadata';
import { AclIndex } from './acl-index';
import type { AccessRules } from './decide-access';

/**
 * The principal of a Kafka client on the inter-broker listener whose certificate has the registry role. No user can
 * have it, because every other principal begins with `User:`.
 */
export const REGISTRY_PRINCIPAL = 'Service:schema-registry';

/** The fixed rules for `REGISTRY_PRINCIPAL`, instead of the cluster's ACLs: it may use its topic and nothing else. */
export function registryRules(topic: string): AccessRules {
  const acls = (['READ', 'WRITE', 'CREATE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'] as const).map((operation): Acl => ({
    resourceType: 'TOPIC',
    resourceName: topic,
    patternType: 'LITERAL',
    principal: REGISTRY_PRINCIPAL,
    host: '*',
    operation,
    permissionType: 'ALLOW',
  }));
  return { acls: new AclIndex(acls), superUsers: [], allowsWithoutAcl: false, isSchemasTopic: () => false };
}
