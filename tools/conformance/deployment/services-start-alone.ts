import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import { SERVICE_OF } from '../../build/services.ts';
import type { Note } from '../harness/case-context.ts';
import { health } from '../harness/clients/grpc-health.ts';
import { configureNode, formatNode, randomClusterId, serviceCommand } from '../harness/milena-node.ts';
import { nodeProperties, plaintextBroker, staticQuorum, type Listeners } from '../harness/node-properties.ts';
import { expect, run as runCommand, until, withDetails } from '../harness/process.ts';
import {
  freeAddress,
  freeListeners,
  writeProperties,
  type AnyProperties,
  type Properties,
} from '../harness/properties.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  'each service starts alone, reports NOT_SERVING without a quorum, exits with 0, and rejects a bad config key with 2';
export const needs = [];
export const tier = 'affected';
export const timeoutMs = 120_000;
export const covers = ['tools/build/'];

const aloneForMs = 5_000;
const stopWithinMs = 10_000;

/**
 * Configures one controller of three (so without a quorum), and one of each other service with unreachable
 * controllers.
 */
async function services(directory: string) {
  const threeVoters = () =>
    Promise.all([101, 102, 103].map(async (id) => ({ id, listeners: await freeListeners(['CONTROLLER']) })));
  const voters = await threeVoters();
  const absent = await threeVoters();
  /** `grpc` names the listener with the health service. */
  async function service(role: ProcessRole, id: number, grpc: string, named: Listeners) {
    const app = SERVICE_OF[role];
    const monitor = await freeAddress();
    const listeners = { ...named, monitor };
    const properties: Properties = {
      ...nodeProperties({ roles: [role], id, listeners }),
      ...staticQuorum(role === 'controller' ? voters : absent),
      ...(role === 'broker' && plaintextBroker(listeners)),
      'log.dirs': join(directory, app, 'data'),
    };
    return { app, role, id, listeners, grpc: named[grpc]!, monitor, properties };
  }
  return [
    await service('controller', 101, 'CONTROLLER', voters[0]!.listeners),
    await service('broker', 1, 'INTERNAL', await freeListeners(['PLAINTEXT', 'INTERNAL'])),
    await service('gateway', 201, 'GRPC', await freeListeners(['GRPC', 'HTTP'])),
    await service('zookeeper', 301, 'GRPC', await freeListeners(['ZOOKEEPER', 'GRPC'])),
    await service('registry', 401, 'GRPC', await freeListeners(['HTTP', 'GRPC'])),
  ];
}

type Service = Awaited<ReturnType<typeof services>>[number];

/** HTTP status of a monitoring endpoint. */
async function page(monitor: string, path: string) {
  const response = await fetch(`http://${monitor}${path}`, { signal: AbortSignal.timeout(2_000) });
  await response.arrayBuffer();
  return response.status;
}

async function aloneAndStopped(service: Service, directory: string, note: Note) {
  const { app, role, grpc, monitor, properties } = service;
  const config = join(directory, app, 'server.properties');
  const { argv, cwd } = configureNode({ ...service, config, argv: serviceCommand(role, config) }, properties);
  // stateless services get the cluster ID from the quorum
  if (role === 'controller' || role === 'broker') await formatNode(config, { clusterId: await randomClusterId() });
  const child = spawn(argv[0]!, argv.slice(1), { cwd, stdio: ['ignore', 'ignore', 'pipe'] });
  let log = '';
  child.stderr.on('data', (chunk) => (log = (log + chunk).slice(-4000)));
  try {
    await until(`${app} to respond to health checks`, 15_000, () => health(grpc).catch(() => undefined));
    await until(`${app} to have a monitor`, 5_000, () => page(monitor, '/healthz').catch(() => undefined));
    const until_ = Date.now() + aloneForMs;
    while (Date.now() < until_) {
      const status = await health(grpc);
      expect(status === 'NOT_SERVING', `${app} says ${status} without a quorum`);
      const ready = await page(monitor, '/readyz');
      const alive = await page(monitor, '/healthz');
      expect(ready === 503 && alive === 200, `${app}: /readyz ${ready}, /healthz ${alive} without a quorum`);
      await delay(250);
    }
    expect(child.exitCode === null, `${app} ended by itself with ${child.exitCode}`);
    const stopping = Date.now();
    child.kill('SIGTERM');
    await until(`${app} to stop`, stopWithinMs, () => child.exitCode !== null || child.signalCode !== null);
    expect(child.exitCode === 0, `${app} ended with ${child.exitCode ?? child.signalCode}`);
    note(`${app}: NOT_SERVING for ${aloneForMs} ms, stopped in ${Date.now() - stopping} ms`);
  } catch (error) {
    throw withDetails(error, log);
  } finally {
    child.kill('SIGKILL');
  }
}

/** An invalid, a missing and a misspelt config key each cause exit code 2 and one line that names the key. */
async function badKeys({ app, role, properties }: Service, directory: string, note: Note) {
  const { 'process.roles': _roles, ...withoutRoles } = properties;
  const bad: [string, AnyProperties][] = [
    ['node.id', { ...properties, 'node.id': 'seven' }],
    ['process.roles', withoutRoles],
    ['log.segmnt.bytes', { ...properties, 'log.segmnt.bytes': '1048576' }],
  ];
  for (const [key, each] of bad) {
    const config = join(directory, app, 'bad.properties');
    writeProperties(config, each);
    const [node, ...args] = serviceCommand(role, config);
    const outcome = await runCommand(node!, args, { anyExit: true, timeoutMs: 10_000 });
    const lines = outcome.stderr.trim().split('\n');
    expect(
      outcome.code === 2,
      `${app} with a bad ${key} ended with ${outcome.code ?? outcome.signal}: ${outcome.stderr}`,
    );
    expect(lines.length === 1 && lines[0]!.includes(key), `${app} does not name ${key} in one line: ${outcome.stderr}`);
  }
  note(`${app}: wrong, missing and misspelt keys named, exit code 2`);
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-alone');
  const each = async (service: Service) => {
    await aloneAndStopped(service, directory, note);
    await badKeys(service, directory, note);
  };
  await Promise.all((await services(directory)).map(each));
}
