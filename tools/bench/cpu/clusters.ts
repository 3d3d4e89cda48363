// Starts the clusters under measurement: the working tree, another commit, or Apache Kafka.
import { existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Note } from '../../conformance/harness/case-context.ts';
import { milena, root } from '../../conformance/harness/cluster.ts';
import { run } from '../../conformance/harness/process.ts';
import { reservePort, withListener } from '../../conformance/harness/properties.ts';
import { BUILD_WITHIN_MS, resolveRevision, scriptIn, withExportOf } from '../../conformance/harness/revisions.ts';
import type { SecurityDirectory } from '../../conformance/harness/secured/security-directory.ts';
import { settings, startKafka, startMilena } from '../compare/peers.ts';
import * as names from '../compare/tables.ts';
import { openConnection, type Endpoint, type Connection } from './connection.ts';
import { profilerOption } from './profile.ts';
import type { Workload } from './workloads.ts';

const host = '127.0.0.1';

/** A system to measure. */
export interface Side {
  name: string;
  /** Node and the bundle of the `milena` command line. Apache Kafka has none. */
  command?: string[];
}
/** Opens connections to one listener of a cluster. */
export type Client = ReturnType<typeof createClient>;

export const workingTree: Side = { name: names.milena, command: [process.execPath, milena] };
export const apacheKafka: Side = { name: names.kafka };

/**
 * Builds a revision in .milena/bench unless it is there already. It runs with its own dependencies and its own version
 * of Node, so that an upgrade of either is measured too.
 */
export async function builtRevision(revision: string, print: Note): Promise<Side> {
  const commit = await resolveRevision(revision);
  const home = join(root, '.milena', 'bench', commit);
  if (!existsSync(home)) {
    print(`building ${commit} in ${home}`);
    await withExportOf(commit, async (tree) => {
      const args = ['tools/runtime/exec.mjs', scriptIn(tree, 'tools/build/bundle'), 'apps/milena'];
      await run(process.execPath, args, { cwd: tree, timeoutMs: BUILD_WITHIN_MS });
      mkdirSync(dirname(home), { recursive: true });
      renameSync(tree, home);
    });
  }
  const { runtimeNode }: { runtimeNode: () => string } = await import(
    pathToFileURL(join(home, 'tools', 'runtime', 'bootstrap.mjs')).href
  );
  return { name: commit, command: [runtimeNode(), join(home, 'dist', 'apps', 'milena', 'main.js')] };
}

/** Returns a client of the broker at `bootstrap`, with TLS if `ca` is given. */
export function createClient(bootstrap: Endpoint, ca?: Buffer) {
  const connections: Connection[] = [];
  return {
    async connect(endpoint = bootstrap) {
      const connection = await openConnection({ ...endpoint, ca });
      connections.push(connection);
      return connection;
    },
    closeConnections: () => connections.splice(0).forEach((connection) => connection.close()),
  };
}

type NodeKeys = Parameters<typeof withListener>[0];

/** The keys that give a node a TLS listener for clients at `address`, and TLS between nodes. */
function tlsKeys(side: Side, keys: NodeKeys, address: string) {
  if (side.command === undefined)
    return { ...withListener(keys, { name: 'SSL', protocol: 'SSL', address }), 'inter.broker.listener.name': 'SSL' };
  const map = { 'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:SSL,CONTROLLER:SSL' };
  const isBroker = keys['process.roles']!.includes('broker');
  return isBroker ? withListener({ ...keys, ...map }, { name: 'SSL', protocol: 'SSL', address }) : map;
}

/** Starts the cluster that a workload needs. `security` is a result of `makeSecurityDirectory`. */
export async function startClusterFor(side: Side, { setup, brokers }: Workload, security: SecurityDirectory) {
  const tlsPorts: number[] = [];
  while (tlsPorts.length < brokers) tlsPorts.push(await reservePort());
  const set = (keys: NodeKeys) => ({
    ...settings(Math.min(3, brokers)),
    // The warm-up saturates two cores with twelve brokers, and a broker that is fenced early would end the run.
    ...(setup === 'three machines' ? { 'broker.fast.fencing.timeout.ms': '8000' } : {}),
    ...security.stores,
    ...tlsKeys(side, keys, `${host}:${tlsPorts[Number(keys['node.id']) - 1]}`),
  });
  const peer = await (side.command === undefined
    ? startKafka(brokers, set)
    : startMilena(brokers, set, {
        command: side.command.toSpliced(1, 0, profilerOption()),
        ...(setup === 'three machines' ? { roles: ['broker'] } : {}),
      }));
  const plainPort = Number(peer.bootstrap.split(',')[0]!.split(':')[1]);
  const clients: Client[] = [];
  return {
    pids: peer.pids,
    /** Returns a new client of the plaintext or the TLS listener. */
    client({ tls }: { tls: boolean }) {
      const ca = tls ? readFileSync(security.file('ca.crt')) : undefined;
      clients.push(createClient({ host, port: tls ? tlsPorts[0]! : plainPort }, ca));
      return clients.at(-1)!;
    },
    stop() {
      for (const client of clients) client.closeConnections();
      return peer.stop();
    },
  };
}
