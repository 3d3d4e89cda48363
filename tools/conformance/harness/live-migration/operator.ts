// The steps of docs/migrate/zookeeper-to-kraft.md, with the commands and config keys that the page shows.
import { equal } from 'node:assert/strict';
import { join, resolve } from 'node:path';
import type { CliOutputs } from '../clients/cli-outputs.ts';
import { Cluster, type ClusterProcess } from '../cluster.ts';
import { configureNode, MILENA } from '../milena-node.ts';
import { nodeProperties } from '../node-properties.ts';
import { milenaExits, pageCommands, pageLines } from '../page-commands.ts';
import { expect, until } from '../process.ts';
import { freeAddress, parseProperties, readProperties, writeProperties, type Properties } from '../properties.ts';
import type { ZookeeperModeCluster } from '../zookeeper-mode.ts';
import { callBroker, metadataRequest, protocol } from './kafka-calls.ts';

/** A broker's configuration: the original one, that of step 4 of the page, or that of step 5. */
export type BrokerMode = 'zookeeper' | 'migrating' | 'kraft';

interface RunStepOptions {
  /** The expected exit code. */
  code?: number;
  more?: readonly string[];
  cwd?: string;
}

const PAGE = 'migrate/zookeeper-to-kraft.md';
/** Matches the page's command that shows the status without waiting. */
export const STATUS = /^migrate status (?!.*--wait)/;
export const CONTROLLER_IDS = [3000, 3001, 3002];
const AUTHORIZER = { 'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer' };
const COMMANDS = pageCommands(PAGE, {}).map((args) => args.join(' '));
const WITHIN_MS = 120_000;

const withoutZookeeper = (keys: Record<string, string>) =>
  Object.fromEntries(Object.entries(keys).filter(([key]) => !/^(zookeeper\.|broker\.id$)/.test(key)));
const configOf = ({ argv, cwd }: Pick<ClusterProcess, 'argv' | 'cwd'>) => resolve(cwd, argv.at(-1)!);

/** Migrates `brokers`, a cluster in ZooKeeper mode. `quorum` holds the controllers of the current attempt. */
export class Operator {
  readonly brokers: ZookeeperModeCluster;
  quorum: Cluster;
  /** The commands of the page that have not run yet. */
  unusedCommands = new Set(COMMANDS);
  #options;
  #examples: Record<string, string>;
  #zookeeperModeKeys;

  constructor(options: {
    brokers: ZookeeperModeCluster;
    controllerAddresses: string[];
    /** Added to the configuration that the page shows. */
    controllerKeys: Record<string, string>;
    /** Client properties for the commands that connect to a controller. */
    commandConfig?: string | undefined;
  }) {
    const { brokers, controllerAddresses } = options;
    this.#options = options;
    this.brokers = brokers;
    this.quorum = this.#quorumOf([]);
    this.#examples = {
      'zk-1:2181/kafka': brokers.address,
      'broker-1:9092': brokers.bootstrap,
      ...Object.fromEntries(controllerAddresses.map((address, index) => [`controller-${index + 1}:9093`, address])),
    };
    const keysOf = (id: number) => readProperties(configOf(brokers.process('broker', id)));
    this.#zookeeperModeKeys = new Map(brokers.ids('broker').map((id) => [id, keysOf(id)]));
  }

  #quorumOf(processes: ClusterProcess[]) {
    const { data, errors, log } = this.brokers;
    return new Cluster({ ready: { bootstrap: '', processes }, data: join(data, 'quorum'), errors, log });
  }

  #command(pattern: RegExp) {
    const index = COMMANDS.findIndex((line) => pattern.test(line));
    expect(index >= 0, `the manual has no command that matches ${pattern}`);
    this.unusedCommands.delete(COMMANDS[index]!);
    const args = pageCommands(PAGE, this.#examples)[index]!;
    const { commandConfig } = this.#options;
    const isSecured = commandConfig !== undefined && args.includes('--bootstrap-controller');
    return isSecured ? [...args, '--command-config', commandConfig] : args;
  }

  /** Returns the config keys of the page's block that has `line`. */
  #keys(line: string) {
    const block = pageLines(PAGE, 'properties', this.#examples).find((lines) => lines.includes(line));
    expect(block !== undefined, `the manual has no configuration with ${line}`);
    return parseProperties(block);
  }

  /** Runs the first command of the page that matches `pattern`, with `more` arguments, and expects an exit code. */
  run<Output = unknown>(pattern: RegExp, { code = 0, more = [], cwd = this.brokers.data }: RunStepOptions = {}) {
    return milenaExits<Output>(code, [...this.#command(pattern), ...more], { cwd, timeoutMs: WITHIN_MS + 30_000 });
  }

  /** Waits for a phase, and returns the status. A later phase is an error. */
  async expectPhase(phase: string) {
    const isOnPage = COMMANDS.some((command) => command.endsWith(`--wait ${phase}`));
    const pattern = isOnPage ? new RegExp(`--wait ${phase}$`) : STATUS;
    const more = [...(isOnPage ? [] : ['--wait', phase]), '--timeout', `${WITHIN_MS}ms`];
    const { json } = await this.run<CliOutputs['migrate status']>(pattern, { more });
    equal(json.phase, phase, JSON.stringify(json));
    return json;
  }

  /** Steps 1 to 3: formats three controllers, with `set` added to their keys, and starts those in `started`. */
  async provisionQuorum({ started = CONTROLLER_IDS, set = {} } = {}) {
    const { controllerAddresses, controllerKeys } = this.#options;
    this.#examples['"$CLUSTER_ID"'] = (
      await this.run<CliOutputs['migrate check']>(/^migrate check --zookeeper/)
    ).json.clusterId!;
    const processes = [];
    for (const [index, id] of CONTROLLER_IDS.entries()) {
      const cwd = join(this.quorum.data, `${id}`);
      const argv = [...MILENA, ...this.#command(/^server/)];
      const listeners = { CONTROLLER: controllerAddresses[index]!, monitor: await freeAddress() };
      const own = { ...nodeProperties({ id, listeners }), 'log.dirs': join(cwd, 'data') } satisfies Properties;
      const keys = { ...this.#keys('process.roles=controller'), ...own, ...AUTHORIZER, ...controllerKeys, ...set };
      const config = configOf({ argv, cwd });
      processes.push(configureNode({ role: 'controller', id, listeners, config, argv, cwd }, keys));
    }
    await Promise.all(processes.map(({ cwd }) => this.run(/^storage format/, { cwd })));
    this.quorum = this.#quorumOf(processes);
    for (const id of started) this.quorum.restart('controller', id);
  }

  /** Writes a broker's configuration: the original one, that of step 4, or that of step 5. */
  configureBroker(id: number, mode: BrokerMode) {
    const zookeeper = this.#zookeeperModeKeys.get(id)!;
    const quorumServers = `controller.quorum.bootstrap.servers=${this.#options.controllerAddresses.join()}`;
    const migrating = { ...zookeeper, ...this.#keys(quorumServers) };
    const kraft = { ...withoutZookeeper(migrating), ...this.#keys('process.roles=broker'), ...AUTHORIZER };
    const keys = { zookeeper, migrating, kraft: { ...kraft, 'node.id': id } }[mode];
    writeProperties(configOf(this.brokers.process('broker', id)), keys);
  }

  async stopBroker(id: number) {
    equal(await this.brokers.terminate('broker', id, WITHIN_MS), 0, `broker ${id} did not shut down cleanly`);
  }

  startBroker(id: number, mode: BrokerMode) {
    this.configureBroker(id, mode);
    this.brokers.restart('broker', id);
  }

  /** Waits until a broker is ready and reports a full ISR for every partition. */
  async expectInSync(id: number) {
    const { brokers } = this;
    await until(`broker ${id} to be ready with all replicas in sync`, WITHIN_MS, async () => {
      expect(brokers.isAlive('broker', id), `broker ${id} has exited`);
      if (!(await brokers.reportsReady('broker', id))) return false;
      const { topics } = await callBroker(
        brokers.listener('broker', id, 'PLAINTEXT'),
        protocol.metadata,
        metadataRequest(),
      );
      const partitions = topics.flatMap((topic) => topic.partitions);
      return partitions.every(({ isrNodes, replicaNodes }) => isrNodes.length === replicaNodes.length);
    });
  }

  /** Rolling restart of the brokers `ids` into a mode of `configureBroker`. */
  async rollBrokers(mode: BrokerMode, ids = this.brokers.ids('broker')) {
    for (const id of ids) {
      await this.stopBroker(id);
      this.startBroker(id, mode);
      await this.expectInSync(id);
    }
  }

  /** Step 7: restarts the controllers one at a time without the `zookeeper.*` keys. */
  async rollControllersWithoutZookeeper() {
    for (const id of CONTROLLER_IDS) {
      const config = configOf(this.quorum.process('controller', id));
      writeProperties(config, withoutZookeeper(readProperties(config)));
      equal(await this.quorum.terminate('controller', id, WITHIN_MS), 0, `controller ${id} did not shut down cleanly`);
      this.quorum.restart('controller', id);
      await this.quorum.isReady('controller', id, WITHIN_MS);
    }
  }

  /** Runs `milena migrate rollback`. */
  rollBack(options?: RunStepOptions) {
    return this.run(/^migrate rollback --bootstrap-controller/, options);
  }

  /** Checks that a broker is the controller again and that /migration is gone, then removes the quorum. */
  async removeQuorum() {
    const isBroker = async () =>
      this.brokers.ids('broker').includes((await this.brokers.znode('/controller'))?.brokerid ?? -1);
    await until('a broker to be elected', WITHIN_MS, isBroker);
    equal(await this.brokers.znode('/migration'), undefined);
    await this.quorum.stop();
  }
}
