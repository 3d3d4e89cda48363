import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { loadConfig, type NodeConfig } from '@milena/config';
import { createControllerProcess } from '@milena/controller-process';
import { noMeter, noTracer, silentLogger } from '@milena/platform';
import { createNodePlatform, reservePort } from '@milena/platform-node';
import { formatStorage } from '@milena/raft-driver';
import { ZookeeperProcess } from '../src/zookeeper-process';

const HOST = '127.0.0.1';
const outputs = { logger: silentLogger, tracer: noTracer, meter: noMeter };

/** A controller and shims with real sockets and disks, all in this process. */
export class LocalCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'milena-zookeeper-'));
  readonly #running: { stop(): Promise<void> }[] = [];
  /** Errors that would have terminated a process. */
  readonly fatal: unknown[] = [];
  #controller = '';

  async startController(more: Readonly<Record<string, string>> = {}): Promise<void> {
    this.#controller = `${HOST}:${await reservePort()}`;
    const config = this.#config(101, {
      'process.roles': 'controller',
      'controller.quorum.voters': `101@${this.#controller}`,
      listeners: `CONTROLLER://${this.#controller}`,
      ...more,
    });
    await formatStorage({
      platform: createNodePlatform(outputs),
      logDirs: config.dataDirs,
      metadataLogDir: config.metadataDir,
      clusterId: '5L6g3nShT-eMCtK--X86sw',
      nodeId: 101,
      voters: { kind: 'none' },
    });
    const controller = createControllerProcess({ config, outputs, onFatal: (error) => this.fatal.push(error) });
    this.#running.push(controller);
    await controller.start();
  }

  /** Starts a shim and resolves once it is ready. */
  async startShim(
    nodeId: number,
    more: Readonly<Record<string, string>> = {},
  ): Promise<{ readonly shim: ZookeeperProcess; readonly address: string }> {
    const address = `${HOST}:${await reservePort()}`;
    const grpc = `${HOST}:${await reservePort()}`;
    const config = this.#config(nodeId, {
      'process.roles': 'zookeeper',
      'controller.quorum.bootstrap.servers': this.#controller,
      'zookeeper.listeners': `ZOOKEEPER://${address},GRPC://${grpc}`,
      ...more,
    });
    const shim = new ZookeeperProcess({ config, outputs, onFatal: (error) => this.fatal.push(error) });
    this.#running.unshift(shim);
    await shim.start();
    while (!shim.isReady()) await delay(10);
    return { shim, address };
  }

  async stop(): Promise<void> {
    for (const each of this.#running.splice(0)) await each.stop();
    rmSync(this.#directory, { recursive: true });
  }

  #config(nodeId: number, more: Readonly<Record<string, string>>): NodeConfig {
    const dir = join(this.#directory, `${nodeId}`);
    mkdirSync(dir);
    const texts = { 'node.id': nodeId, 'controller.listener.names': 'CONTROLLER', 'log.dirs': dir, ...more };
    const file = join(this.#directory, `${nodeId}.properties`);
    const lines = Object.entries(texts).map(([key, text]) => `${key}=${text}`);
    writeFileSync(file, lines.join('\n'));
    const loaded = loadConfig({ file, environment: {}, hostname: 'h' });
    if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
    return loaded.config;
  }
}
