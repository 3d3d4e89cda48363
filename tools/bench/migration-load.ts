// Time to load a cluster from ZooKeeper into a KRaft quorum (KIP-866), with Milena and with Apache Kafka 3.9. Both read
// the same znodes of one Apache ZooKeeper, with one newly started controller and stub brokers without logs. Measured
// from the creation of /controller by the claim to the log line that reports the committed metadata transaction.
// MIGRATION_LOAD_PARTITIONS (50000)
// MIGRATION_LOAD_ROUNDS (3)
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { startApacheZookeeper } from '../conformance/harness/apache-zookeeper.ts';
import type { Note } from '../conformance/harness/case-context.ts';
import { nodeProperties, staticQuorum } from '../conformance/harness/node-properties.ts';
import type { Prerequisite } from '../conformance/harness/prerequisites.ts';
import { expect, spread, until } from '../conformance/harness/process.ts';
import { reservePort, writeProperties, type Properties } from '../conformance/harness/properties.ts';
import { temporaryDirectory } from '../conformance/harness/temporary-directory.ts';
import { openClusterZnodes, type ClusterZnodes } from './migration-load/cluster-znodes.ts';
import { kafkaController } from './migration-load/kafka-controller.ts';
import { milenaController, startStubListener } from './migration-load/milena-controller.ts';

const partitions = Number(process.env.MIGRATION_LOAD_PARTITIONS ?? '50000');
const rounds = Number(process.env.MIGRATION_LOAD_ROUNDS ?? '3');
const width = 100;
const withinMs = 600_000;

export const title = `load of ${partitions} partitions from ZooKeeper, ${width} per topic, three replicas, ${rounds} rounds`;
export const needs: Prerequisite[] = ['kafka3', 'zookeeperTools'];

/** How to run a controller that migrates a cluster. */
export interface MigrationController {
  name: string;
  format: (config: string, clusterId: string) => Promise<unknown>;
  command: (config: string) => string[];
  /** Part of the log line that reports the committed load. */
  loadedMessage: string;
  partitionsIn: (line: string) => number;
  announce: (port: number, cluster: ClusterZnodes) => () => unknown;
}

function controllerProperties({ port, directory, zookeeper }: { port: number; directory: string; zookeeper: string }) {
  const node = { id: 3000, listeners: { CONTROLLER: `127.0.0.1:${port}` } };
  return {
    ...nodeProperties({ roles: ['controller'], ...node }),
    ...staticQuorum([node]),
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT',
    'inter.broker.listener.name': 'INTERNAL',
    'log.dirs': join(directory, 'metadata'),
    'zookeeper.metadata.migration.enable': 'true',
    'zookeeper.connect': zookeeper,
  } satisfies Properties;
}

/** Migrates the cluster with a new controller, and kills it as soon as the load is committed. Returns milliseconds. */
async function timeLoad(controller: MigrationController, cluster: ClusterZnodes) {
  const directory = temporaryDirectory('migration-load');
  const port = await reservePort();
  const config = join(directory, 'controller.properties');
  writeProperties(config, controllerProperties({ port, directory, zookeeper: cluster.address }));
  await controller.format(config, cluster.id);
  const [program, ...args] = controller.command(config);
  const child = spawn(program!, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  const exited = once(child, 'exit');
  let loaded: { line: string; atMs: number } | undefined;
  let log = '';
  for (const input of [child.stdout, child.stderr]) {
    createInterface({ input }).on('line', (line) => {
      log = `${log}${line}\n`.slice(-4_000);
      if (!line.includes(controller.loadedMessage)) return;
      loaded = { line, atMs: Date.now() };
      child.kill('SIGKILL');
    });
  }
  const stopAnnouncing = controller.announce(port, cluster);
  try {
    await until(`${controller.name} to load`, withinMs, () => loaded !== undefined || child.exitCode !== null);
    if (loaded === undefined) throw new Error(`${controller.name} has ended\n${log}`);
    expect(controller.partitionsIn(loaded.line) === partitions, `${controller.name} missed partitions: ${loaded.line}`);
    return loaded.atMs - (await cluster.claimedAtMs());
  } finally {
    stopAnnouncing();
    child.kill('SIGKILL');
    await exited;
    rmSync(directory, { recursive: true, force: true });
  }
}

export async function run(print: Note) {
  const zookeeper = await startApacheZookeeper({ javaOptions: [] });
  const listener = await startStubListener();
  const cluster = await openClusterZnodes(zookeeper.address);
  try {
    await cluster.create({ topics: partitions / width, width, brokerPort: listener.port });
    const results: { controller: MigrationController; times: number[] }[] = [kafkaController(), milenaController].map(
      (controller) => ({ controller, times: [] }),
    );
    for (let round = 0; round < rounds; round += 1) {
      // The order alternates, because ZooKeeper's JVM gets faster with use.
      for (const { controller, times } of round % 2 === 0 ? results.toReversed() : results) {
        times.push(await timeLoad(controller, cluster));
        await cluster.release();
      }
    }
    for (const { controller, times } of results) print(`${controller.name}: ${spread(times)}`);
  } finally {
    await cluster.close();
    listener.stop();
    await zookeeper.stop();
  }
}
