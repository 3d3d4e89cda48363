import { statSync } from 'node:fs';
import { parseEndpoint, shellWord } from '@milena/model';
import { CommandFailure } from '../command-failure';
import { clientProperties } from '../kafka/client-security';
import {
  DEFAULT_BROKER,
  DEFAULT_CONTROLLER,
  DEFAULT_GATEWAY,
  isDefaultCluster,
  type ConnectionFlags,
} from './connection-flags';
import { NO_PROFILE, profileFile } from './profile-file';

/** The cluster that a command connects to, and its credentials. */
export interface Connection {
  /** Whether `bootstrap` lists brokers, controllers or admin gateways. */
  readonly to: 'brokers' | 'controllers' | 'gateways';
  /** Addresses, as `host:port,...`. */
  readonly bootstrap: string;
  /** Path of the client properties file with the TLS and SASL settings; undefined for plaintext. */
  readonly commandConfig: string | undefined;
  /** A line for stderr, if MILENA_PROFILE is set but not used. */
  readonly warning?: string;
}

type Address = Pick<Connection, 'to' | 'bootstrap'>;

/** The nodes that a command connects to. A quorum command, with `controllers`, also works through brokers. */
type Target = Connection['to'];

const DEFAULTS = { brokers: DEFAULT_BROKER, controllers: DEFAULT_CONTROLLER, gateways: DEFAULT_GATEWAY };
const KEYS = { brokers: 'bootstrap.servers', controllers: 'bootstrap.controllers', gateways: 'admin.servers' };

/**
 * Selects a command's cluster and credentials from its flags, else the environment, else a profile. An empty variable
 * counts as unset. Throws a CommandFailure with exit code 2 if the selected file is missing or invalid.
 *
 * Only `--profile` combines a profile with an address from elsewhere. MILENA_PROFILE and the default profile apply
 * completely or not at all, so that their credentials never reach another cluster, and other credentials never reach
 * their cluster.
 */
export function resolveConnection(flags: ConnectionFlags, environment: NodeJS.ProcessEnv, target: Target): Connection {
  const variables = flags.profile === undefined ? environment : {};
  const address = target === 'gateways' ? givenGateway(flags, variables) : givenAddress(flags, variables);
  const commandConfig = flags.commandConfig ?? (variables['MILENA_COMMAND_CONFIG'] || undefined);
  const name = flags.profile ?? (variables['MILENA_PROFILE'] || undefined);
  const local: Address = { to: target, bootstrap: DEFAULTS[target] };

  if (flags.profile === undefined && (address !== undefined || commandConfig !== undefined)) {
    const selected = address ?? addressInFile(commandConfig, target) ?? local;
    if (name === undefined || name === NO_PROFILE) return { ...selected, commandConfig };
    const reason = address === undefined ? 'a client properties file is given' : 'an address is given';
    const warning = `ignoring MILENA_PROFILE because ${reason}; to use the profile, pass --profile ${shellWord(name)}`;
    return { ...selected, commandConfig, warning };
  }

  const file = profileFile(name, environment);
  if (file === undefined) return { ...(address ?? local), commandConfig: undefined };
  const selected = address ?? addressInFile(file, target);
  const key = target === 'gateways' ? KEYS.gateways : KEYS.brokers;
  if (selected === undefined) throw new CommandFailure(2, `profile ${file}: ${key} is not set`);
  return { ...selected, commandConfig: file };
}

function givenAddress(flags: ConnectionFlags, variables: NodeJS.ProcessEnv): Address | undefined {
  if (flags.bootstrapController !== undefined) return { to: 'controllers', bootstrap: flags.bootstrapController };
  if (flags.bootstrapServer !== undefined) return { to: 'brokers', bootstrap: flags.bootstrapServer };
  const text = variables['MILENA_BOOTSTRAP_SERVER'];
  return text ? { to: 'brokers', bootstrap: addressList(text, 'MILENA_BOOTSTRAP_SERVER') } : undefined;
}

function givenGateway(flags: ConnectionFlags, variables: NodeJS.ProcessEnv): Address | undefined {
  if (flags.adminServer !== undefined) return { to: 'gateways', bootstrap: flags.adminServer };
  const text = variables['MILENA_ADMIN_SERVER'];
  if (text) return { to: 'gateways', bootstrap: addressList(text, 'MILENA_ADMIN_SERVER') };
  const brokers = variables['MILENA_BOOTSTRAP_SERVER'];
  if (!brokers) return undefined;
  if (isDefaultCluster(brokers)) return { to: 'gateways', bootstrap: DEFAULT_GATEWAY };
  throw noGateway('MILENA_BOOTSTRAP_SERVER', 'MILENA_ADMIN_SERVER');
}

/** If only the brokers are named, any other gateway address may belong to a different cluster. */
function noGateway(source: string, setting: string): CommandFailure {
  const problem = `this command needs the admin gateway, but ${source} names only brokers`;
  return new CommandFailure(2, `${problem}; set ${setting} or pass --admin-server`);
}

/** The `admin.servers` of a profile or client properties file, if it has that key. */
export function gatewaysInFile(file: string | undefined): string | undefined {
  const text = keysInFile(file)?.get(KEYS.gateways);
  return text ? addressList(text, `${file}: ${KEYS.gateways}`) : undefined;
}

/** Reads the keys of a profile or client properties file; undefined without a file, or if it is a pipe. */
export function keysInFile(file: string | undefined): ReadonlyMap<string, string> | undefined {
  // A pipe, as in `--command-config <(...)`, can be read only once, and the command needs it for the credentials.
  if (file === undefined || statSync(file, { throwIfNoEntry: false })?.isFIFO() === true) return undefined;
  return clientProperties(file);
}

function addressInFile(file: string | undefined, target: Target): Address | undefined {
  const keys = keysInFile(file);
  if (file === undefined || keys === undefined) return undefined;
  const to = target === 'controllers' && !keys.get(KEYS.controllers) ? 'brokers' : target;
  const key = KEYS[to];
  const text = keys.get(key);
  if (to === 'gateways' && !text && keys.get(KEYS.brokers)) throw noGateway(file, `${key} in that file`);
  return text ? { to, bootstrap: addressList(text, `${file}: ${key}`) } : undefined;
}

/** Checks a list here, where its source is known. The error omits the text, which a config provider may have read. */
function addressList(text: string, source: string): string {
  const items = text.split(',').map((item) => item.trim());
  if (items.every((item) => parseEndpoint(item) !== undefined)) return items.join(',');
  throw new CommandFailure(2, `${source}: must be host:port,...`);
}
