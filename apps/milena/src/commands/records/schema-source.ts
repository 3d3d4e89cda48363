import { CommandFailure } from '@milena/cli-runtime';
import { registryConnection, type RegistryFlags } from '@milena/cli-runtime/kafka';
import { failure } from '@milena/model';
import type { SchemaSource } from '@milena/platform';
import { readCaFile } from '@milena/tls';

const LOOKUP_TIMEOUT_MS = 5_000;
const NO_REGISTRY = 'no schema registry is known; pass --schema-registry, or set admin.servers in the profile';

/** Finds the schema registry of `produce` and `consume`. Throws a CommandFailure if its settings are invalid. */
export async function schemaSourceOf(flags: RegistryFlags): Promise<SchemaSource> {
  const registry = registryConnection(flags, process.env);
  if (registry === undefined) return () => Promise.resolve(failure('LISTENER_NOT_FOUND', NO_REGISTRY));
  if ('adminServer' in registry) {
    const gateway = { ...registry, commandConfig: flags.commandConfig, timeoutMs: LOOKUP_TIMEOUT_MS };
    // Most topics need no schema, and the gRPC client is slow to load.
    return async (locator) => (await import('./gateway-schema-source.js')).gatewaySchemaSource(gateway)(locator);
  }
  const { createRestSchemaSource } = await import('@milena/schema-registry-rest');
  const ca = registry.caFile ? readCa(registry.caFile) : undefined;
  const source = createRestSchemaSource({ ...registry, ca, timeoutMs: LOOKUP_TIMEOUT_MS });
  if (!source.ok) throw new CommandFailure(2, `the URL of the schema registry ${source.error.message}`);
  return source.value;
}

function readCa(file: string): string {
  try {
    return readCaFile(file);
  } catch (error) {
    throw new CommandFailure(2, `schema.registry.ssl.truststore.location: ${(error as Error).message}`);
  }
}
