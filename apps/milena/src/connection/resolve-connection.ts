import { statSync } from 'node:fs';
import { parseEndpoint } from '@milena/model';
import { CommandFailure } from '../command-failure';
import { clientProperties } from '../kafka/client-security';
import { DEFAULT_BROKER, DEFAULT_CONTROLLER, type ConnectionFlags } from './connection-flags';
import { NO_PROFILE, profileFile } from './profile-file';

/** The cluster that a command connects to, and its credentials. */
export interface Connection {
  /** Whether `bootstrap` lists brokers or controllers. */
  readonly to: 'brokers' | 'controllers';
  /** Addresses, as `host:port,...`. */
  readonly bootstrap: string;
  /** Path of the client properties file with the TLS and SASL settings; undefined for plaintext. */
  readonly commandConfig: string | undefined;
  /** A line for stderr, if MILENA_PROFILE is set but not used. */
  readonly warning?: string;
}

type Address = Pick<Connection, 'to' | 'bootstrap'>;

/**
 * Selects a command's cluster and credentials from its flags, else the environment, else a profile. With
 * `acceptsControllers` the result may name controllers. An empty variable counts as unset. Throws a CommandFailure with
 * exit code 2 if the selected file is missing or invalid.
 *
 * Only `--profile` combines a profile with an address from elsewhere. MILENA_PROFILE and the default profile apply
 * completely or not at all, so that their credentials never reach another cluster, and other credentials never reach
 * their cluster.
 */
export function resolveConnection(
  flags: ConnectionFlags,
  environment: NodeJS.ProcessEnv,
  { acceptsControllers }: { readonly acceptsControllers: boolean },
): Connection {
  const variables = flags.profile === undefined ? environment : {};
  const address = givenAddress(flags, variables);
  const commandConfig = flags.commandConfig ?? (variables['MILENA_COMMAND_CONFIG'] || undefined);
  const name = flags.profile ?? (variables['MILENA_PROFILE'] || undefined);
  const local: Address = acceptsControllers
    ? { to: 'controllers', bootstrap: DEFAULT_CONTROLLER }
    : { to: 'brokers', bootstrap: DEFAULT_BROKER };

  if (flags.profile === undefined && (address !== undefined || commandConfig !== undefined)) {
    const selected = address ?? addressInFile(commandConfig, acceptsControllers) ?? local;
    if (name === undefined || name === NO_PROFILE) return { ...selected, commandConfig };
    const reason = address === undefined ? 'a client properties file is given' : 'an address is given';
    const warning = `ignoring MILENA_PROFILE because ${reason}; to use the profile, pass --profile ${name}`;
    return { ...selected, commandConfig, warning };
  }

  const file = profileFile(name, environment);
  if (file === undefined) return { ...(address ?? local), commandConfig: undefined };
  const selected = address ?? addressInFile(file, acceptsControllers);
  if (selected === undefined) throw new CommandFailure(2, `profile ${file}: bootstrap.servers is not set`);
  return { ...selected, commandConfig: file };
}

function givenAddress(flags: ConnectionFlags, variables: NodeJS.ProcessEnv): Address | undefined {
  if (flags.bootstrapController !== undefined) return { to: 'controllers', bootstrap: flags.bootstrapController };
  if (flags.bootstrapServer !== undefined) return { to: 'brokers', bootstrap: flags.bootstrapServer };
  const text = variables['MILENA_BOOTSTRAP_SERVER'];
  return text ? { to: 'brokers', bootstrap: addressList(text, 'MILENA_BOOTSTRAP_SERVER') } : undefined;
}

function addressInFile(file: string | undefined, acceptsControllers: boolean): Address | undefined {
  // A pipe, as in `--command-config <(...)`, can be read only once, and the command needs it for the credentials.
  if (file === undefined || statSync(file, { throwIfNoEntry: false })?.isFIFO() === true) return undefined;
  const keys = clientProperties(file);
  const to = acceptsControllers && keys.get('bootstrap.controllers') ? 'controllers' : 'brokers';
  const key = to === 'controllers' ? 'bootstrap.controllers' : 'bootstrap.servers';
  const text = keys.get(key);
  return text ? { to, bootstrap: addressList(text, `${file}: ${key}`) } : undefined;
}

/** Checks a list here, where its source is known. The error omits the text, which a config provider may have read. */
function addressList(text: string, source: string): string {
  const items = text.split(',').map((item) => item.trim());
  if (items.every((item) => parseEndpoint(item) !== undefined)) return items.join(',');
  throw new CommandFailure(2, `${source}: must be host:port,...`);
}
