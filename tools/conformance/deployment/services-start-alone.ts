import { spawn } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ProcessRole } from '@milena/model';
import type { Note } from '../harness/case-context.ts';
import { health } from '../harness/clients/grpc-health.ts';
import { milena, root } from '../harness/cluster.ts';
import { expect, run as runCommand, until, withDetails } from '../harness/process.ts';
import { reservePort, writeProperties, type Properties, type AnyProperties } from '../harness/properties.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title =
  'each service starts alone, reports NOT_SERVING without a quorum, exits with 0, and rejects a bad config key with 2';
export const needs = [];
export const tier = 'rotation';
export const timeoutMs = 120_000;
export const covers = ['tools/build/'];

const aloneForMs = 5_000;
const stopWithinMs = 10_000;

/**
 * Configures one controller of three (so without a quorum), and one of each other service with unreachable
 * controllers.
 */
async function services(directory: string) {
  const address = async () => `127.0.0.1:${await reservePort()}`;
  const controller = await address();
  const voters = [controller, await address(), await address()];
  const absent = [await address(), await address(), await address()];
  const quorum = (addresses: string[]) => ({
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': addresses.map((each, index) => `${101 + index}@${each}`).join(','),
  });
  function service(
    app: string,
    id: number,
    role: ProcessRole,
    { grpc, monitor, ...keys }: Properties & { grpc: string; monitor: string },
  ) {
    return {
      app,
      grpc,
      monitor,
      properties: {
        'process.roles': role,
        'node.id': `${id}`,
        'log.dirs': join(directory, app, 'data'),
        ...(role === 'controller' ? quorum(voters) : quorum(absent)),
        'monitor.listeners': `HTTP://${monitor}`,
        ...keys,
      } satisfies Properties,
    };
  }
  const internal = await address();
  const gatewayGrpc = await address();
  const shimGrpc = await address();
  const registryGrpc = await address();
  const brokerListeners = `PLAINTEXT://${await address()},INTERNAL://${internal}`;
  return [
    service('controller-quorum', 101, 'controller', {
      grpc: controller,
      monitor: await address(),
      listeners: `CONTROLLER://${controller}`,
    }),
    service('broker', 1, 'broker', {
      grpc: internal,
      monitor: await address(),
      listeners: brokerListeners,
      'advertised.listeners': brokerListeners,
      'inter.broker.listener.name': 'INTERNAL',
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
    }),
    service('admin-gateway', 201, 'gateway', {
      grpc: gatewayGrpc,
      monitor: await address(),
      'admin.listeners': `GRPC://${gatewayGrpc},HTTP://${await address()}`,
    }),
    service('zookeeper-shim', 301, 'zookeeper', {
      grpc: shimGrpc,
      monitor: await address(),
      'zookeeper.listeners': `ZOOKEEPER://${await address()},GRPC://${shimGrpc}`,
    }),
    service('schema-registry', 401, 'registry', {
      grpc: registryGrpc,
      monitor: await address(),
      'schema.registry.listeners': `HTTP://${await address()},GRPC://${registryGrpc}`,
    }),
  ];
}

type Service = Awaited<ReturnType<typeof services>>[number];

/** HTTP status of a monitoring endpoint. */
async function page(monitor: string, path: string) {
  const response = await fetch(`http://${monitor}${path}`, { signal: AbortSignal.timeout(2_000) });
  await response.arrayBuffer();
  return response.status;
}

const main = (app: string) => join(root, 'dist', 'apps', app, 'main.js');

async function aloneAndStopped({ app, grpc, monitor, properties }: Service, directory: string, note: Note) {
  mkdirSync(join(directory, app));
  const config = join(directory, app, 'server.properties');
  writeProperties(config, properties);
  // stateless services get the cluster ID from the quorum
  if (app === 'controller-quorum' || app === 'broker') {
    const { stdout } = await runCommand(process.execPath, [milena, 'storage', 'random-uuid']);
    await runCommand(process.execPath, [
      milena,
      'storage',
      'format',
      '--cluster-id',
      stdout.trim(),
      '--config',
      config,
    ]);
  }
  const child = spawn(process.execPath, [main(app), '--config', config], {
    cwd: root,
    stdio: ['ignore', 'ignore', 'pipe'],
  });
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
  return config;
}

/** An invalid, a missing and a misspelt config key each cause exit code 2 and one line that names the key. */
async function badKeys({ app, properties }: Service, directory: string, note: Note) {
  const { 'process.roles': _roles, ...withoutRoles } = properties;
  const bad: [string, AnyProperties][] = [
    ['node.id', { ...properties, 'node.id': 'seven' }],
    ['process.roles', withoutRoles],
    ['log.segmnt.bytes', { ...properties, 'log.segmnt.bytes': '1048576' }],
  ];
  for (const [key, each] of bad) {
    const config = join(directory, app, 'bad.properties');
    writeProperties(config, each);
    const outcome = await runCommand(process.execPath, [main(app), '--config', config], {
      anyExit: true,
      timeoutMs: 10_000,
    });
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
