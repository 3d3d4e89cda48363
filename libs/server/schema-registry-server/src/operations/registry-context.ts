import type { SchemaKeys } from '@milena/model';
import type { CompatibilityLevel, RegistryResult, StoredSchema } from '@milena/schemas';
import type { RegistryCall, RegistryPlatform } from './registry-call';
import type { RegistryOperations } from './registry-operations';
import type { RegistryStore } from './registry-store';

/** What the operations of one registry share. */
export interface RegistryContext {
  readonly platform: RegistryPlatform;
  readonly store: RegistryStore;
  readonly defaultLevel: CompatibilityLevel;
  /** `schema.registry.compatibility.strict`. */
  readonly isStrict: boolean;
  /** The keys of stored schemas, so that a registration does not parse all versions again. */
  readonly storedKeys: WeakMap<StoredSchema, SchemaKeys>;
}

/** The implementation of an operation. */
export type Handler<Name extends keyof RegistryOperations> = (
  context: RegistryContext,
  request: Parameters<RegistryOperations[Name]>[0],
  call: RegistryCall,
) => RegistryResult<never> | ReturnType<RegistryOperations[Name]>;
