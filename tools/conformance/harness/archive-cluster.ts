// A cluster whose nodes run from unpacked release archives, with their sample configurations and without Node on the PATH.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRole } from '@milena/model';
import { SERVICE_OF } from '../../build/services.ts';

import type { Release } from './archives.ts';
import { Cluster } from './cluster.ts';
import { expect, run } from './process.ts';
import { freeAddress } from './properties.ts';

type Counts = Partial<Record<ProcessRole, number>>;

interface PlannedNode {
  role: ProcessRole;
  id: number;
  listeners: Record<string, string>;
  config: string;
}

const FIRST_ID = { controller: 101, broker: 1, gateway: 201, zookeeper: 301, registry: 401 };
/** The ports in the sample configurations, by listener. */
const SAMPLE_PORTS = {
  controller: { CONTROLLER: 9093, monitor: 9405 },
  broker: { PLAINTEXT: 9092, INTERNAL: 9094, monitor: 9404 },
  gateway: { GRPC: 9644, HTTP: 8080, monitor: 9407 },
  zookeeper: { ZOOKEEPER: 2181, GRPC: 9095, monitor: 9406 },
  registry: { HTTP: 8081, GRPC: 9645, monitor: 9408 },
};
const isRole = (name: string): name is ProcessRole => name in FIRST_ID;
const READY_WITHIN_MS = 120_000;

/** The environment variables with which a launcher finds no program and no module outside its archive. */
export const WITHOUT_NODE = { PATH: '/nonexistent', NODE_PATH: '', NODE_OPTIONS: '' };

/** Describes `counts[role]` nodes of each role, on free ports. */
async function planNodes(counts: Counts, directory: string) {
  const nodes: PlannedNode[] = [];
  for (const role of Object.keys(counts).filter(isRole)) {
    for (let id = FIRST_ID[role]; id < FIRST_ID[role] + counts[role]!; id += 1) {
      const listeners: Record<string, string> = {};
      for (const name of Object.keys(SAMPLE_PORTS[role])) listeners[name] = await freeAddress();
      nodes.push({ role, id, listeners, config: join(directory, `${id}.properties`) });
    }
  }
  return nodes;
}

/** Writes a node's configuration: the sample of its archive with other ports, followed by overrides. */
function writeConfig(
  { role, id, listeners, config }: PlannedNode,
  { release, directory, set }: { release: Release; directory: string; set: readonly string[] },
) {
  const service = SERVICE_OF[role];
  let text = readFileSync(join(release[service]!.home, 'config', `${service}.properties`), 'utf8');
  for (const [name, port] of Object.entries(SAMPLE_PORTS[role]))
    text = text.replaceAll(`localhost:${port}`, listeners[name]!);
  const overrides = [
    ...(/^node\.id=/m.test(text) ? [`node.id=${id}`, `log.dirs=${join(directory, `${id}`)}`] : []),
    ...set,
  ];
  const keyOf = (line: string) => line.split('=')[0];
  const retained = text.split('\n').filter((line) => !overrides.map(keyOf).includes(keyOf(line)));
  writeFileSync(config, `${[...retained, ...overrides].join('\n')}\n`);
}

/**
 * Formats and starts a cluster. A `release` is a result of `unpackArchives`. Returns the `cluster`, and
 * `switchTo(release, role, id)`, which stops a node cleanly and waits until it is ready again from another release.
 * @param options `counts` is by role, and `settings` are for all nodes. `cluster.stop()` deletes `directory`.
 */
export async function startArchiveCluster({
  release,
  counts,
  directory,
  env = {},
  settings = [],
}: {
  release: Release;
  counts: Counts;
  directory: string;
  env?: Record<string, string>;
  settings?: readonly string[];
}) {
  const nodes = await planNodes(counts, directory);
  const withRole = (role: ProcessRole) => nodes.filter((node) => node.role === role);
  const controllers = withRole('controller');
  const set = [
    `controller.quorum.bootstrap.servers=${controllers.map(({ listeners }) => listeners.CONTROLLER)}`,
    ...settings,
  ];
  for (const node of nodes) writeConfig(node, { release, directory, set });
  const voters = controllers.map(({ id, listeners }) => `${id}@${listeners.CONTROLLER}:${`${id}`.padEnd(22, 'A')}`);
  for (const { role, config } of [...controllers, ...withRole('broker')]) {
    const args = ['storage', 'format', '--config', config, '--cluster-id', 'archives'];
    if (role === 'controller') args.push('--initial-controllers', voters.join());
    await run(release.cli!.command, args, { cwd: directory, env: WITHOUT_NODE });
  }
  const argvOf = (from: Release, { role, config }: Pick<PlannedNode, 'role' | 'config'>) => [
    from[SERVICE_OF[role]]!.command,
    '--config',
    config,
  ];
  const cluster = new Cluster({
    ready: {
      bootstrap: withRole('broker')
        .map(({ listeners }) => listeners.PLAINTEXT)
        .join(),
      processes: nodes.map((node) => ({ ...node, argv: argvOf(release, node), cwd: directory })),
    },
    data: directory,
    errors: [],
    environment: { ...WITHOUT_NODE, ...env },
  });
  const switchTo = async (next: Release, role: ProcessRole, id: number) => {
    const code = await cluster.terminate(role, id, 30_000);
    expect(code === 0, `${role} ${id} exited with code ${code}`);
    cluster.process(role, id).argv = argvOf(
      next,
      withRole(role).find((node) => node.id === id)!,
    );
    cluster.restart(role, id);
    await cluster.isReady(role, id, READY_WITHIN_MS);
  };
  try {
    for (const { role, id } of nodes) cluster.restart(role, id);
    for (const { role, id } of nodes) await cluster.isReady(role, id, READY_WITHIN_MS);
  } catch (error) {
    await cluster.stop();
    throw error;
  }
  return { cluster, switchTo };
}
