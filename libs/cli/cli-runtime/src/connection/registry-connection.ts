import { DEFAULT_GATEWAY, isDefaultCluster } from './connection-flags';
import { gatewaysInFile, keysInFile } from './resolve-connection';

/** The options from which a command that connects to brokers finds its schema registry. */
export interface RegistryFlags {
  /** `--schema-registry`: the URL of a REST API. */
  readonly schemaRegistry?: string | undefined;
  /** `--profile`: the name of a profile. */
  readonly profile?: string | undefined;
  /** The selected brokers, as `host:port,...`. */
  readonly bootstrapServer: string;
  /** Path of the selected profile or client properties file. */
  readonly commandConfig?: string | undefined;
}

/** A registry's REST API with its credentials and the path of its CA certificates, or the gateways that lead to one. */
type RegistryConnection =
  | { readonly adminServer: string }
  | ({ readonly url: string } & Readonly<Record<'basicUserInfo' | 'bearerToken' | 'caFile', string | undefined>>);

/**
 * Selects the schema registry: a URL from the flag, the environment or the file, else the gateways of the same cluster.
 * Returns undefined if none is known, because the registry of another cluster has other schemas under the same ids.
 * The file's keys are those of Confluent's clients. Throws a CommandFailure if the file is invalid.
 */
export function registryConnection(
  flags: RegistryFlags,
  environment: NodeJS.ProcessEnv,
): RegistryConnection | undefined {
  const variables = flags.profile === undefined ? environment : {};
  const keys = keysInFile(flags.commandConfig);
  const urlInFile = keys?.get('schema.registry.url') || undefined;
  const url = flags.schemaRegistry ?? (variables['MILENA_SCHEMA_REGISTRY'] || urlInFile);
  if (url !== undefined) {
    // The credentials for one registry must not reach another.
    const own = url === (urlInFile ?? url) ? keys : undefined;
    return {
      url,
      basicUserInfo: own?.get('basic.auth.user.info'),
      bearerToken: own?.get('bearer.auth.token'),
      caFile: own?.get('schema.registry.ssl.truststore.location'),
    };
  }
  const isFromEnvironment = flags.bootstrapServer === variables['MILENA_BOOTSTRAP_SERVER']?.replaceAll(' ', '');
  const isLocal = isDefaultCluster(flags.bootstrapServer);
  const adminServer =
    (isFromEnvironment ? variables['MILENA_ADMIN_SERVER'] : undefined) ||
    (gatewaysInFile(flags.commandConfig) ??
      (isLocal && flags.commandConfig === undefined ? DEFAULT_GATEWAY : undefined));
  return adminServer === undefined ? undefined : { adminServer };
}
