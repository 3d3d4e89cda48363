// Brokers in ZooKeeper mode, each one `milena server` process, started from the files of Kafka 3.x.
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { startApacheZookeeper } from './apache-zookeeper.ts';
import { loadMilenaClient } from './clients/milena-zookeeper.ts';
import { Cluster, startCluster, type ClusterOptions, type ClusterParts, type ClusterProcess } from './cluster.ts';
import { configureNode } from './milena-node.ts';
import { nodeProperties } from './node-properties.ts';
import { expect, until } from './process.ts';
import { freeListeners } from './properties.ts';
import { temporaryDirectory } from './temporary-directory.ts';

/** A running ZooKeeper, Apache's or Milena's shims. */
export interface Ensemble {
  address: string;
  stop(): unknown;
}

/** The JSON in the znodes that cases read. */
interface Znodes {
  '/controller': { brokerid: number; kraftControllerEpoch?: number };
  '/controller_epoch': number;
  [path: string]: unknown;
}

/**
 * Starts a Milena cluster with two shims to serve as a ZooKeeper ensemble. Returns `address` and `stop`, like Apache's.
 */
export async function startShims() {
  const cluster = await startCluster({ controllers: 1, brokers: 1, shims: 2 });
  const servers = cluster.ids('zookeeper').map((id) => cluster.listener('zookeeper', id, 'ZOOKEEPER'));
  return { address: servers.join(), stop: () => cluster.stop() };
}

/** A cluster whose active controller is whichever broker holds /controller. */
export class ZookeeperModeCluster extends Cluster {
  readonly zookeeper: Ensemble;
  /** The connect string of the brokers, with the chroot. */
  readonly address: string;
  #client;
  #session;

  constructor({
    zookeeper,
    address,
    client,
    ...parts
  }: ClusterParts & { zookeeper: Ensemble; address: string; client: Awaited<ReturnType<typeof loadMilenaClient>> }) {
    super(parts);
    this.zookeeper = zookeeper;
    this.address = address;

    this.#client = client;
    this.#session = client.open(address);
  }

  override get hasQuorum() {
    return false;
  }

  /** Returns the data of a znode below the chroot as JSON, or undefined if it cannot be read. */
  async znode<Path extends string>(path: Path): Promise<Znodes[Path] | undefined> {
    const result = await this.#session.request(this.#client.callTo.getData(path));
    return result.ok ? JSON.parse(`${result.value.data}`) : undefined;
  }

  async deleteZnode(path: string) {
    const { ok } = await this.#session.request(this.#client.callTo.delete(path));
    expect(ok, `failed to delete ${path}`);
  }

  /** Waits for a live controller in ZooKeeper, and returns its ID and the controller epoch. */
  controllerAndEpoch(timeoutMs = 30_000) {
    return until('a live controller in ZooKeeper', timeoutMs, async () => {
      const [controller, epoch] = await Promise.all([this.znode('/controller'), this.znode('/controller_epoch')]);
      if (controller === undefined || !this.isAlive('controller', controller.brokerid)) return undefined;
      return { id: controller.brokerid, epoch: epoch! };
    });
  }

  override async activeController(timeoutMs?: number) {
    return (await this.controllerAndEpoch(timeoutMs)).id;
  }

  /** The brokers whose metrics report them as the active controller. */
  async #selfReportedControllers() {
    const alive = this.ids('broker').filter((id) => this.isAlive('broker', id));
    const says = async (id: number) => {
      const page = await fetch(`http://${this.monitor('broker', id)}/metrics`).then((response) => response.text());
      return /^kafka_controller_kafkacontroller_activecontrollercount(\{.*\})? 1$/m.test(page);
    };
    const responses = await Promise.all(alive.map((id) => says(id).catch(() => false)));
    return alive.filter((_, index) => responses[index]);
  }

  /**
   * Kills the active controller and starts it again; exactly one other broker must succeed it. Gives its id.
   */
  override async killController() {
    const { id, epoch } = await this.controllerAndEpoch();
    await this.kill9('controller', id);
    const successor = await this.controllerAndEpoch();
    await until(
      'the successor to be the only active controller',
      30_000,
      async () => (await this.#selfReportedControllers()).join() === `${successor.id}`,
    );
    this.restart('controller', id);
    const now = await this.controllerAndEpoch();
    expect(
      successor.id !== id && now.epoch === epoch + 1,
      `${id} was controller in epoch ${epoch}, ${successor.id} in ${successor.epoch}, now ${now.id} is in ${now.epoch}`,
    );
    return id;
  }

  override async stop() {
    await super.stop();
    await this.#session.session.close();
    await this.zookeeper.stop();
  }
}

/**
 * Starts `brokers` brokers, ids from 1, below a chroot of the ZooKeeper that `startZookeeper` starts, and resolves when clients
 * see all of them. Takes the other options of `startCluster` as they are, but for kinds of processes that this mode has not.
 */
export async function startZookeeperMode({
  startZookeeper = startApacheZookeeper,
  brokers = 3,
  set = [],
  extraListeners = [],
  env = {},
  log,
}: Pick<ClusterOptions, 'brokers' | 'set' | 'env' | 'log'> & {
  startZookeeper?: () => Promise<Ensemble>;
  extraListeners?: string[];
} = {}) {
  const started = performance.now();
  const [client, zookeeper] = await Promise.all([loadMilenaClient(), startZookeeper()]);
  const address = `${zookeeper.address}/clusters/kafka`;
  const data = temporaryDirectory('milena-zookeeper-mode');
  const processes: ClusterProcess[] = [];
  for (let id = 1; id <= brokers; id += 1) {
    const listeners = await freeListeners(['PLAINTEXT', 'INTERNAL', ...extraListeners, 'monitor']);
    const config = join(data, `broker-${id}.properties`);
    const broker = configureNode(
      { role: 'broker', id, listeners, config },
      {
        'broker.id': `${id}`,
        'zookeeper.connect': address,
        'zookeeper.session.timeout.ms': '6000',
        ...nodeProperties({ listeners }),
        'log.dirs': join(data, `broker-${id}`),
        ...Object.fromEntries(set.map((setting) => setting.split(/=(.*)/s, 2))),
      },
    );
    processes.push(broker, { ...broker, role: 'controller' });
  }
  const bootstrap = [...new Set(processes.map(({ listeners }) => listeners.PLAINTEXT))].join(',');
  const environment = { ...process.env, ...env };
  const common = { data, errors: [], environment, log, ready: { bootstrap, processes } };
  const cluster = new ZookeeperModeCluster({ ...common, zookeeper, address, client });
  for (const id of cluster.ids('broker')) cluster.restart('broker', id);
  await cluster.seesBrokers(brokers, 60_000).catch(async (error) => {
    await cluster.stop();
    throw error;
  });
  cluster.readyAfterMs = performance.now() - started;
  return cluster;
}
