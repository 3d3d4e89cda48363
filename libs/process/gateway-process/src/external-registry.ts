import type { ServerConfig } from '@milena/config-schema';
import { SCHEMA_LOOKUP_TIMEOUT_MS } from '@milena/gateway-server';
import type { SharedSchemaSource } from '@milena/platform';
import { createRestSchemaSource } from '@milena/schema-registry-rest';
import { readCaFile } from '@milena/tls';

/** Returns the registry at `admin.schema.registry.url`, if that is set. Throws if its settings are invalid. */
export function externalRegistry(server: ServerConfig): SharedSchemaSource | undefined {
  const url = server.string('admin.schema.registry.url');
  if (!url) return undefined;
  // The value of this key is not hidden as a password is.
  if (url.includes('@'))
    throw new Error('admin.schema.registry.url: put the credentials in admin.schema.registry.basic.auth.user.info');
  const caFile = server.string('admin.schema.registry.ssl.truststore.location');
  const source = createRestSchemaSource({
    url,
    basicUserInfo: server.string('admin.schema.registry.basic.auth.user.info'),
    bearerToken: server.string('admin.schema.registry.bearer.auth.token'),
    ca: caFile ? readCa(caFile) : undefined,
    timeoutMs: SCHEMA_LOOKUP_TIMEOUT_MS,
  });
  if (!source.ok) throw new Error(`admin.schema.registry.url: ${source.error.message}`);
  return source.value;
}

function readCa(file: string): string {
  try {
    return readCaFile(file);
  } catch (cause) {
    throw new Error(`admin.schema.registry.ssl.truststore.location: ${(cause as Error).message}`, { cause });
  }
}
