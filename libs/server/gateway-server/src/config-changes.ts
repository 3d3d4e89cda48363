import type { ConfigChange } from '@milena/controller';
import { invariant } from '@milena/model';
import { type ConfigAlteration, ConfigAlteration_Operation as ConfigOperation } from '@milena/proto/admin/config';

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
export function configChanges(request: ConfigChangeFields): ConfigChange[] {
  return [
    ...Object.entries(request.set).map(([name, value]) => ({ name, operation: 'SET' as const, value })),
    ...request.delete.map((name) => ({ name, operation: 'DELETE' as const, value: undefined })),
    ...request.alterations.map(({ key, operation: given, value }) => {
      const operation = OPERATION_NAMES.get(given);
      invariant(operation !== undefined, 'a valid config operation has a name', { given });
      return { name: key, operation, value: operation === 'DELETE' ? undefined : value };
    }),
  ];
}
