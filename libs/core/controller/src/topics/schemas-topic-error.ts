import type { ServerConfig } from '@milena/config-schema';
import type { Failure } from '@milena/model';
import { errorOf } from '../decision';

const VALIDATION_KEYS = ['confluent.key.schema.validation', 'confluent.value.schema.validation'];

/** Rejects schema validation on the registry's own topic, whose records have no schema id. The error is INVALID_CONFIG. */
export function schemasTopicError(
  { name, entries }: { readonly name: string; readonly entries: ReadonlyMap<string, string | null> },
  server: ServerConfig,
): Failure | undefined {
  if (name !== server.string('schema.registry.topic')) return undefined;
  const key = VALIDATION_KEYS.find((each) => entries.get(each)?.trim().toLowerCase() === 'true');
  if (key === undefined) return undefined;
  return errorOf(
    'INVALID_CONFIG',
    `${key}=true on the schema registry's topic '${name}' would block all registrations.`,
  );
}
