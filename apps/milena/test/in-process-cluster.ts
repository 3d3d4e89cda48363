import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createBrokerProcess } from '@milena/broker-process';
import { loadConfig, type NodeConfig } from '@milena/config';
import { createControllerProcess } from '@milena/controller-process';
import type { Endpoint } from '@milena/model';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform, reservePort } from '@milena/platform-node';
import { formatStorage } from '@milena/raft-driver';

const HOST = '127.0.0.1';
const outputs = { logger: silentLogger, tracer: noTracer, meter: noMeter };

/** Id of every cluster that InProcessCluster formats. */
export const CLUSTER_ID = '5L6g3nShT-eMCtK--X86sw';
/** Node id of the only controller. */
export const CONTROLLER_ID = 100;

type Keys = Readonly<Record<string, string>>;

/** One controller and brokers with one listener each, with real sockets and disks, all in this process. */
export class InProcessCluster {
  readonly #dir = mkdtempSync(join(tmpdir(), 'milena-cluster-'));
  readonly #running: { stop(): Promise<void> }[] = [];
  readonly #fatal: unknown[] = [];
  readonly #options = { outputs, onFatal: (error: unknown) => void this.#fatal.push(error) };
  #voters = '';

  /** `keys` apply to every node. */
  constructor(private readonly keys: Keys) {}

  async startController(): Promise<Endpoint> {
    const port = await reservePort();
    this.#voters = `${CONTROLLER_ID}@${HOST}:${port}`;
    const own = { 'process.roles': 'controller', listeners: `CONTROLLER://${HOST}:${port}` };
    const controller = createControllerProcess({ ...this.#options, config: await this.#format(CONTROLLER_ID, own) });
    this.#running.unshift(controller);
    await controller.start();
    return { host: HOST, port };
  }

  /** Resolves when the broker is ready. */
  async startBroker(nodeId: number, listener: string, more: Keys = {}): Promise<Endpoint> {
    const port = await reservePort();
    const own = { 'process.roles': 'broker', listeners: `${listener}://${HOST}:${port}`, ...more };
    const broker = createBrokerProcess({ ...this.#options, config: await this.#format(nodeId, own) });
    this.#running.unshift(broker);
    await broker.start();
    return { host: HOST, port };
  }

  /** Stops the node that was started last. */
  async stopLast(): Promise<void> {
    await this.#running.shift()?.stop();
  }

  /** Throws if a node reported a fatal error. */
  async stop(): Promise<void> {
    for (const node of this.#running.splice(0)) await node.stop();
    rmSync(this.#dir, { recursive: true });
    if (this.#fatal.length > 0) throw new AggregateError(this.#fatal, 'a node failed');
  }

  async #format(nodeId: number, own: Keys): Promise<NodeConfig> {
    const keys = {
      'node.id': `${nodeId}`,
      'log.dirs': join(this.#dir, `${nodeId}`),
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': this.#voters,
      'controlled.shutdown.enable': 'false',
      ...this.keys,
      ...own,
    };
    const overrides = Object.entries(keys).map((entry) => entry.join('='));
    const loaded = loadConfig({ environment: {}, hostname: HOST, overrides });
    if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
    const { config } = loaded;
    await formatStorage({
      platform: createNodePlatform(outputs),
      logDirs: config.dataDirs,
      metadataLogDir: config.metadataDir,
      clusterId: CLUSTER_ID,
      nodeId,
      voters: { kind: 'none' },
    });
    return config;
  }
}
