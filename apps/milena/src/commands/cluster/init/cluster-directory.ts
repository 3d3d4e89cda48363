import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CommandFailure } from '@milena/cli-runtime';
import { propertiesText, readPropertiesFile } from '@milena/config';
import { SERVICES } from '@milena/model';
import { InvalidText } from '@milena/model/text';
import { LOOPBACK_HOSTS, SecurityDirectory } from '../../security/security-directory';
import { addressesOf, type AssignedNode, type ClusterPlan, type ClusterState, type PlannedNode } from './cluster-plan';

const STATE_FILE = 'cluster.json';
/** The files of `docker/systemd` that every host gets. */
const HOST_FILES = ['install.sh', 'milena.sysusers', 'milena.tmpfiles'];
/** The longest common name that a certificate may have (RFC 5280). */
const COMMON_NAME_CHARACTERS_MAX = 64;

/**
 * The output of `milena cluster init`: `operator/`, and `hosts/<host>/<service>/` for each node. Each directory of a
 * host or a service appears completely or not at all, so a run that was killed can be repeated.
 */
export class ClusterDirectory {
  readonly operator: SecurityDirectory;
  readonly #root: string;
  readonly #systemdDirectory: string;

  /** `systemdDirectory` has the files of `docker/systemd`. */
  constructor({ root, systemdDirectory }: { readonly root: string; readonly systemdDirectory: string }) {
    this.operator = new SecurityDirectory(join(root, 'operator'));
    this.#root = root;
    this.#systemdDirectory = systemdDirectory;
  }

  hostPath(host: string): string {
    return join(this.#root, 'hosts', host);
  }

  nodePath({ host, role }: AssignedNode): string {
    return join(this.hostPath(host), SERVICES[role].app);
  }

  /** Returns undefined before the first run. Throws a CommandFailure if the directory has other content. */
  readState(): ClusterState | undefined {
    const file = this.operator.path(STATE_FILE);
    if (existsSync(file)) {
      try {
        return JSON.parse(this.operator.read(STATE_FILE)) as ClusterState;
      } catch (cause) {
        if (cause instanceof InvalidText) throw cause;
        throw new CommandFailure(1, `${file} is unreadable; restore it from a backup`, { cause });
      }
    }
    if (!existsSync(this.#root) || readdirSync(this.#root).every((name) => name === 'operator')) return undefined;
    throw new CommandFailure(
      1,
      `${this.#root} is not empty, and ${file} is missing; restore that file, or choose another --directory for a new cluster`,
    );
  }

  /** Persists the state. The first run also creates the certificate authority (CA) and the client configs. */
  async writeOperator(plan: ClusterPlan): Promise<void> {
    mkdirSync(this.#root, { recursive: true, mode: 0o700 });
    if (!this.operator.isMade && !existsSync(this.operator.path(STATE_FILE))) {
      const servers = {
        'bootstrap.servers': addressesOf(plan, 'broker', SERVICES.broker.ports.PLAINTEXT),
        'admin.servers': addressesOf(plan, 'gateway', SERVICES.gateway.ports.GRPC),
      };
      await this.operator.make({
        admin: Object.fromEntries(Object.entries(servers).filter(([, addresses]) => addresses !== '')),
        operator: { 'bootstrap.controllers': addressesOf(plan, 'controller', SERVICES.controller.ports.CONTROLLER) },
      });
    }
    this.operator.write(STATE_FILE, `${JSON.stringify(plan.state, undefined, 2)}\n`);
  }

  /** Returns the keys of a node's `server.properties`, or undefined if the node has no directory. */
  readProperties(node: AssignedNode): Readonly<Record<string, string>> | undefined {
    if (!existsSync(this.nodePath(node))) return undefined;
    const file = join(this.nodePath(node), 'server.properties');
    const entries = existsSync(file) ? readPropertiesFile(file) : [];
    return Object.fromEntries(entries.map(({ key, text }) => [key, text]));
  }

  /** Creates the directory of a node, and that of its host if it is missing. */
  async writeNode(node: PlannedNode, properties: Readonly<Record<string, string>>, state: ClusterState): Promise<void> {
    const { host, address, role, id } = node;
    if (!existsSync(this.operator.path('ca.key')))
      throw new CommandFailure(3, `${this.operator.path('ca.key')} is missing; the certificate of ${host} needs it`);
    const name = `${role}-${id ?? host}`.slice(0, COMMON_NAME_CHARACTERS_MAX);
    const hosts = [...new Set([address, host, ...LOOPBACK_HOSTS])];
    const keystore = await this.operator.keystore(name, { roles: [role], hosts });
    if (!existsSync(this.hostPath(host))) this.#create(this.hostPath(host), this.#systemdFiles(HOST_FILES));
    this.#create(this.nodePath(node), {
      ...this.#systemdFiles([`milena-${SERVICES[role].app}.service`]),
      'server.properties': propertiesText(properties),
      'node.pem': keystore,
      'ca.crt': this.operator.read('ca.crt'),
      ...(id !== undefined && { 'storage.env': this.#storageVariables(node, state) }),
    });
  }

  /** The shell variables with which install.sh formats the log directories of a node. */
  #storageVariables({ host, role }: PlannedNode, { clusterId, initialControllers }: ClusterState): string {
    const isInitial = role === 'controller' && initialControllers.some((each) => each.host === host);
    const variables = {
      CLUSTER_ID: clusterId,
      ...(isInitial && {
        INITIAL_CONTROLLERS: initialControllers.map(({ voter }) => voter).join(),
        ADMIN_CREDENTIAL: this.operator.adminScramOption(),
      }),
    };
    return Object.entries(variables)
      .map(([key, value]) => `${key}='${value}'\n`)
      .join('');
  }

  #systemdFiles(names: readonly string[]): Record<string, string> {
    return Object.fromEntries(names.map((name) => [name, readFileSync(join(this.#systemdDirectory, name), 'utf8')]));
  }

  #create(path: string, files: Readonly<Record<string, string>>): void {
    // Outside of hosts/, so that the remains of a killed run are never copied to a host.
    const temporary = this.operator.path('incomplete');
    rmSync(temporary, { recursive: true, force: true });
    mkdirSync(temporary, { mode: 0o700 });
    for (const [name, content] of Object.entries(files))
      writeFileSync(join(temporary, name), content, { mode: name.endsWith('.sh') ? 0o700 : 0o600, flush: true });
    mkdirSync(join(this.#root, 'hosts'), { recursive: true, mode: 0o700 });
    renameSync(temporary, path);
  }
}
