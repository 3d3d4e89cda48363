import type { ServerConfig } from '@milena/config-schema';
import { isProtectedSchemasTopic, SCHEMAS_PROTECTED_KEY as PROTECTED_KEY, type MetadataImage } from '@milena/metadata';
import { shellWord } from '@milena/model';
import type { Failure } from '@milena/model';
import { errorOf } from '../decision';

const VALIDATION_KEYS = ['confluent.key.schema.validation', 'confluent.value.schema.validation'];

const isTrue = (value: string | null | undefined): boolean => value?.trim().toLowerCase() === 'true';

/** The POLICY_VIOLATION for an action on a topic that a schema registry has protected; undefined for other topics. */
export function protectedTopicError(image: MetadataImage, name: string, action: string): Failure | undefined {
  if (!isProtectedSchemasTopic(image, name)) return undefined;
  return errorOf(
    'POLICY_VIOLATION',
    `Cannot ${action} topic '${name}', because the schema registry could lose schemas and issue their ids again. ` +
      `To do it anyway, first run 'milena config set topic ${shellWord(name)} ${PROTECTED_KEY}=false'.`,
  );
}

/**
 * Checks the new configs of the schema registry's topic. Schema validation is INVALID_CONFIG, because its records have no
 * schema id. Configs that can lose the records of a protected topic are a POLICY_VIOLATION.
 */
export function schemasTopicError(
  image: MetadataImage,
  { name, entries }: { readonly name: string; readonly entries: ReadonlyMap<string, string | null> },
  server: ServerConfig,
): Failure | undefined {
  const isProtected = isTrue(entries.get(PROTECTED_KEY));
  const key = VALIDATION_KEYS.find((each) => isTrue(entries.get(each)));
  if (key !== undefined && (isProtected || name === server.string('schema.registry.topic')))
    return errorOf(
      'INVALID_CONFIG',
      `${key}=true on the schema registry's topic '${name}' would block all registrations.`,
    );
  // AlterConfigs removes every key that it does not name, so only an explicit `false` ends the protection.
  if (!entries.has(PROTECTED_KEY)) return protectedTopicError(image, name, `remove ${PROTECTED_KEY} from`);
  if (!isProtected) return undefined;
  if (entries.get('cleanup.policy')?.trim() !== 'compact')
    return protectedTopicError(image, name, 'change cleanup.policy of');
  if (!isTrue(entries.get('unclean.leader.election.enable'))) return undefined;
  return protectedTopicError(image, name, 'enable unclean leader elections for');
}
