import type { ConfigChange } from '@milena/controller';
import { success, type Result } from '@milena/model';
import {
  type ConfigAlteration,
  ConfigAlteration_Operation as ConfigOperation,
  ConfigAlteration_OperationSchema as ConfigOperationSchema,
} from '@milena/proto/admin/config';
import { invalidEnum, invalidField } from './requests/invalid-field';

/** The fields with which a request changes the configs of a resource. */
interface ConfigChangeFields {
  readonly set: Readonly<Record<string, string>>;
  readonly delete: readonly string[];
  readonly alterations: readonly ConfigAlteration[];
}

const OPERATION_NAMES: ReadonlyMap<ConfigOperation, ConfigChange['operation']> = new Map([
  [ConfigOperation.SET, 'SET'],
  [ConfigOperation.DELETE, 'DELETE'],
  [ConfigOperation.APPEND, 'APPEND'],
  [ConfigOperation.SUBTRACT, 'SUBTRACT'],
]);

/** Returns the changes of a request as one list. The controller validates keys and values, and rejects duplicates. */
export function configChanges(request: ConfigChangeFields): Result<ConfigChange[]> {
  const changes: ConfigChange[] = [
    ...Object.entries(request.set).map(([name, value]) => ({ name, operation: 'SET' as const, value })),
    ...request.delete.map((name) => ({ name, operation: 'DELETE' as const, value: undefined })),
  ];
  for (const [index, { key, operation: given, value }] of request.alterations.entries()) {
    if (key === '') return invalidField(`alterations[${index}].key`, 'must be set');
    const operation = OPERATION_NAMES.get(given);
    if (operation === undefined) return invalidEnum(`alterations[${index}].operation`, ConfigOperationSchema);
    changes.push({ name: key, operation, value: operation === 'DELETE' ? undefined : value });
  }
  if (changes.length > 0) return success(changes);
  return invalidField('set', 'the request changes nothing; send "set": {"<key>": "<value>"} or "delete": ["<key>"]');
}
