import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { CommandFailure } from '@milena/cli-runtime';
import { randomUuid } from '@milena/model';
import { reservePorts } from '@milena/platform-node';
import { awaitReady } from '../../../apps/milena/src/dev/await-ready.ts';
import { formatNodes } from '../../../apps/milena/src/dev/format-nodes.ts';
import { createHealthProbe } from '../../../apps/milena/src/dev/readiness-probe.ts';
import { kraftPlan, PORTS_MAX, zookeeperModePlan, zookeeperPlan, type NodePlan } from './cluster-plan.ts';
import { LabNode } from './lab-node.ts';
import type { LabMode, LabOptions } from './lab-options.ts';
import { isController } from './monitor.ts';
import { until, type WaitLimits } from '../../../apps/milena/src/dev/until.ts';

/**
 * Timeout of each wait. A restarted broker must wait for its previous session to expire, and then load all its
 * partitions.
 */
const WITHIN_MS = 300_000;

/**
 * A three-broker cluster in either mode, in which one broker is the active controller. It starts a ZooKeeper if it
 * needs one.
 */
export class LabCluster {
  readonly mode: LabMode;
  readonly brokers: readonly LabNode[];
  /** Timeout and signal for every wait on this cluster. The signal also aborts when a node exits unexpectedly. */
  readonly waitLimits: WaitLimits;
  readonly #dir: string;
  readonly #zookeeper: readonly LabNode[];

  /** Writes the node configurations to a new directory, without starting any node. */
  constructor(
    mode: LabMode,
    { data, zookeeper, milenaBundle }: LabOptions,
    { environment, signal, ports }: LabEnvironment,
  ) {
    this.mode = mode;
    const lost = new AbortController();
    this.waitLimits = { withinMs: WITHIN_MS, signal: AbortSignal.any([signal, lost.signal]) };
    this.#dir = mkdtempSync(join(data, 'milena-lab-'));
    const onLost = (failure: CommandFailure): void => lost.abort(failure);
    const node = (plan: NodePlan) => new LabNode(plan, { dir: this.#dir, milenaBundle, environment, onLost });
    const free = ports.values();
    const own = mode === 'zookeeper' && zookeeper === undefined ? [zookeeperPlan(free)] : [];
    // Use a new chroot for every run: an external ZooKeeper retains the znodes of earlier runs.
    const connect = `${zookeeper ?? own[0]?.listeners['ZOOKEEPER']}/milena-lab-${randomUuid(randomBytes)}`;
    this.#zookeeper = own.map(node);
    this.brokers = (mode === 'kraft' ? kraftPlan(free) : zookeeperModePlan(free, connect)).map(node);
  }

  /** Starts the nodes that are not running, and resolves when all brokers appear in the metadata. */
  async start(): Promise<void> {
    for (const nodes of [this.#zookeeper, this.brokers]) {
      for (const node of nodes.filter(({ isRunning }) => !isRunning)) node.start();
      const probe = (node: LabNode) => createHealthProbe(node.endpoint(node.role === 'broker' ? 'INTERNAL' : 'GRPC'));
      await awaitReady({ processes: nodes, probe }, this.waitLimits);
    }
  }

  /** Formats the log directories of the voters. */
  async format(): Promise<void> {
    const voters = [...this.#zookeeper, ...this.brokers].filter(({ config }) => config.roles.controller);
    const controllers = voters.map(({ id, listeners }) => ({ id, listeners, directoryId: randomUuid(randomBytes) }));
    if (voters.length > 0) await formatNodes({ clusterId: randomUuid(randomBytes), controllers }, voters);
  }

  /** Waits until a running broker is the active controller, and returns it. */
  controller(): Promise<LabNode> {
    return until('an active controller', this.waitLimits, async () => {
      const running = this.brokers.filter(({ isRunning }) => isRunning);
      const responses = await Promise.all(running.map(isController));
      return running.find((_, index) => responses[index]);
    });
  }

  /** Kills all nodes and removes the cluster's directory. */
  async end(): Promise<void> {
    await Promise.all([...this.brokers, ...this.#zookeeper].map((node) => node.stop('SIGKILL')));
    await rm(this.#dir, { recursive: true, force: true });
  }

  /** Kills all nodes and removes the cluster's directory synchronously, for use while the process exits. */
  abandon(): void {
    for (const node of [...this.brokers, ...this.#zookeeper]) node.kill();
    rmSync(this.#dir, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** The environment, abort signal and reserved ports of a lab cluster. */
export interface LabEnvironment {
  readonly environment: NodeJS.ProcessEnv;
  readonly signal: AbortSignal;
  readonly ports: readonly number[];
}

/** Starts a cluster, calls `run` when it is ready, and always removes the cluster afterwards. */
export async function withLabCluster(
  mode: LabMode,
  options: LabOptions,
  environment: Omit<LabEnvironment, 'ports'>,
  run: (cluster: LabCluster) => Promise<void>,
): Promise<void> {
  const cluster = new LabCluster(mode, options, { ...environment, ports: await reservePorts(PORTS_MAX) });
  const abandon = (): void => cluster.abandon();
  process.once('exit', abandon);
  try {
    await cluster.format();
    await cluster.start();
    await run(cluster);
  } catch (error) {
    // If a wait was aborted, report the reason instead of the generic abort error.
    cluster.waitLimits.signal.throwIfAborted();
    throw error;
  } finally {
    await cluster.end();
    process.off('exit', abandon);
  }
}
