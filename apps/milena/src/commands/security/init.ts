import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { CommandFailure } from '@milena/cli-runtime';
import { directoriesText } from '@milena/config-schema';
import { endpointText, PROCESS_ROLES, randomUuid, SERVICES, shellWord, STATELESS_ROLES } from '@milena/model';
import { formatStorage } from '@milena/raft-driver';
import { SERVICE_ROLES } from '@milena/security';
import { storagePlatform } from '../storage/storage-platform';
import { LOOPBACK_HOSTS, SecurityDirectory } from './security-directory';

const ROLES = PROCESS_ROLES.toSorted();

/** The prefixes of the config keys of the three internal topics. */
export const INTERNAL_TOPIC_KEYS = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'];

export interface InitOptions {
  readonly host: readonly string[];
  /** Replication factor of the internal topics. Unset, a broker lowers the default to the number of registered brokers. */
  readonly replicationFactor?: number;
  /** False with `--no-server`: only the certificate authority (CA) and the files of the administrator are created. */
  readonly server?: boolean;
}

export interface CertificateOptions {
  readonly host: readonly string[];
  readonly role: readonly string[];
  readonly days: number;
  /** Whether an existing key and certificate may be replaced. */
  readonly force?: boolean;
}

interface Output {
  write(text: string): unknown;
}

const CA_ADVICE =
  'Clients need ca.crt. Keep ca.key off the servers: it can issue a certificate for any user or role.\n';

/**
 * `milena init`: creates a CA and a secured single-node configuration. The node listens on all interfaces if a host is
 * given, otherwise on loopback.
 */
export async function initCommand(
  path: string,
  { host: hosts, replicationFactor, server = true }: InitOptions,
  output: Output = process.stdout,
): Promise<void> {
  if (!server && (hosts.length > 0 || replicationFactor !== undefined))
    throw new CommandFailure(2, '--host and --replication-factor configure a server; omit them with --no-server');
  if (existsSync(path) && readdirSync(path).length > 0)
    throw new CommandFailure(1, `${path} is not empty; specify a new or empty directory`);
  const dir = new SecurityDirectory(path);
  const [host = '127.0.0.1'] = hosts;
  const password = await dir.make(
    server ? { admin: { 'admin.servers': endpointText({ host, port: SERVICES.gateway.ports.GRPC }) } } : {},
  );
  if (!server) return void output.write(`The password of admin is in ${dir.path('admin.properties')}.\n${CA_ADVICE}`);
  await dir.issue('node-1', { roles: ROLES, hosts: [...hosts, ...LOOPBACK_HOSTS] });
  const listeners = (ports: Readonly<Record<string, number>>, at = hosts.length > 0 ? '' : host): string =>
    Object.entries(ports)
      .map(([name, port]) => `${name}://${endpointText({ host: at, port })}`)
      .join();
  const { PLAINTEXT: CLIENTS, INTERNAL } = SERVICES.broker.ports;
  const ports = { CLIENTS, ...SERVICES.controller.ports, INTERNAL };
  const data = dir.path('data');
  const endpoint = { name: 'CONTROLLER', host, port: ports.CONTROLLER };
  dir.write('server.properties', {
    'process.roles': ROLES.join(),
    'node.id': '1',
    'log.dirs': directoriesText([data]),
    listeners: listeners(ports),
    'advertised.listeners': listeners(ports, host),
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': endpointText(endpoint),
    ...Object.fromEntries(
      STATELESS_ROLES.map((role) => [SERVICES[role].listenersKey, listeners(SERVICES[role].ports)]),
    ),
    'schema.registry.advertised.host': host,
    ...dir.serverKeys({ name: 'node-1', clients: 'CLIENTS' }),
    ...dir.brokerKeys(),
    ...(replicationFactor !== undefined &&
      Object.fromEntries(
        [...INTERNAL_TOPIC_KEYS, 'schema.registry.topic'].map((keys) => [
          `${keys}.replication.factor`,
          `${replicationFactor}`,
        ]),
      )),
  });
  const clusterId = randomUuid(randomBytes);
  await formatStorage({
    platform: storagePlatform(),
    logDirs: [data],
    metadataLogDir: data,
    clusterId,
    nodeId: 1,
    ignoreFormatted: false,
    voters: { kind: 'standalone', endpoint },
    bootstrapRecords: dir.adminRecords(),
  });
  output.write(`Cluster ${clusterId}. The password of admin, stored only in the two client files below: ${password}

  milena server --config ${shellWord(dir.path('server.properties'))}
  milena topic list --command-config ${shellWord(dir.path('admin.properties'))}
  kcat -F ${shellWord(dir.path('admin.kcat.conf'))} -b ${shellWord(host)} -L

${CA_ADVICE}`);
}

/** `milena certificate`. */
export async function certificateCommand(
  path: string,
  name: string,
  { host, role, days, force = false }: CertificateOptions,
  output: Output = process.stdout,
): Promise<void> {
  const dir = new SecurityDirectory(path);
  if (!existsSync(dir.path('ca.key')))
    throw new CommandFailure(3, `${path} has no ca.key; create a certificate authority with milena init`);
  if (!/^\w[\w.@-]{0,63}$/.test(name))
    throw new CommandFailure(2, 'the name must have at most 64 characters: letters, digits and . @ _ -');
  const roles = SERVICE_ROLES.filter((each) => role.includes(each));
  if (roles.length < new Set(role).size)
    throw new CommandFailure(2, `--role must be one of ${SERVICE_ROLES.join(', ')}`);
  const file = dir.path(`${name}.pem`);
  if (!force && existsSync(file))
    throw new CommandFailure(1, `${file} already exists; add --force to replace its key and certificate`);
  const isNode = ROLES.some((each) => role.includes(each));
  await dir.issue(name, { roles, days, hosts: [...host, ...(isNode ? LOOPBACK_HOSTS : [])] });
  output.write(`${file}\n`);
}
