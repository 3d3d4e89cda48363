import { deepStrictEqual } from 'node:assert';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ARCHIVES } from '../../release/archives.ts';
import type { Note } from '../harness/case-context.ts';
import { readAll } from '../harness/clients/kcat.ts';
import { root } from '../harness/cluster.ts';
import { startDocker, type DockerEngine } from '../harness/docker.ts';
import { buildJaegerStandIn, spansIn, STAND_IN_VERSION } from '../harness/docker/jaeger-stand-in.ts';
import { expect, untilSlowly, withDetails } from '../harness/process.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

/** A container, as `docker inspect` prints it. An image has only `Config`. */
interface Inspected {
  Name: string;
  RestartCount: number;
  Config: { User: string; Labels: Record<string, string> };
  State: { ExitCode: number; Status: string; Running: boolean; Health?: { Status: string } };
}

export const title = 'on a Docker engine, compose.yaml is healthy, exports traces, and retains its data after `down`';
export const needs = ['kcat', 'docker', 'baseImage'];
export const tier = 'full';
export const timeoutMs = 1_200_000;
export const covers = [
  'docker/Dockerfile',
  'docker/compose.yaml',
  'docker/entrypoint.sh',
  'docker/health-check.cjs',
  'tools/release/',
];

/** The name of the Compose project, and the prefix of all else that the case creates in the engine. */
const PROJECT = `milena-conformance-${process.pid}`;
const SERVICES = ARCHIVES.map(({ service }) => service);

const inspect = async ({ docker }: DockerEngine, ...names: string[]): Promise<Inspected[]> =>
  JSON.parse((await docker(['inspect', ...names])).stdout);

async function checkImages(engine: DockerEngine) {
  for (const service of SERVICES) {
    const { Config } = (await inspect(engine, `milena-${service}`))[0]!;
    expect(Config.User === '10001:10001', `${service} runs as ${Config.User}`);
    expect(Config.Labels['org.opencontainers.image.title'] === `milena-${service}`, `${service} has no OCI title`);
  }
  const healthCheck = ['run', '--rm', '--entrypoint', 'node', 'milena-broker', '/opt/milena/health-check.cjs'];
  const { code, stderr } = await engine.docker(healthCheck, { anyExit: true });
  expect(code === 1 && stderr === '', `the health check without a broker exited with ${code}: ${stderr}`);
}

/** The commands for docker/compose.yaml. */
function composeProject(engine: DockerEngine) {
  const options = { env: { JAEGER_VERSION: STAND_IN_VERSION }, timeoutMs: 300_000 };
  const project = ['--project-name', PROJECT, '--file', join(root, 'docker', 'compose.yaml')];
  const compose = async (...args: string[]) => (await engine.compose([...project, ...args], options)).stdout.trim();
  const containers = async () => inspect(engine, ...(await compose('ps', '--all', '--quiet')).split('\n'));
  async function up() {
    await compose('up', '--detach', '--no-build');
    await untilSlowly('every service to be healthy or to exit with 0', 120_000, async () =>
      (await containers()).map(isContainerUp).every(Boolean),
    );
  }
  return { compose, containers, up };
}

/** Whether a container of the project is in its final state. Throws if it has failed. */
function isContainerUp({ Name, State, RestartCount }: Inspected) {
  expect(State.ExitCode === 0 && RestartCount === 0, `${Name} has exited with ${State.ExitCode} or was restarted`);
  if (Name.includes('first-traces')) return State.Status === 'exited';
  return Name.includes('jaeger') ? State.Running : State.Health?.Status === 'healthy';
}

/** Whether one trace has a Produce request and spans of all three brokers. */
function hasReplicatedProduce(spans: ReturnType<typeof spansIn>) {
  const servicesOf = (id: string) => spans.filter(({ traceId }) => traceId === id).map(({ service }) => service);
  return spans.some(
    ({ name, traceId }) =>
      name === 'kafka Produce' && [1, 2, 3].every((id) => servicesOf(traceId).includes(`broker-${id}`)),
  );
}

async function checkCompose(engine: DockerEngine, note: Note) {
  const { compose, containers, up } = composeProject(engine);
  const curl = async (...args: string[]) =>
    (await engine.run('curl', ['--silent', '--fail-with-body', ...args])).stdout;
  const schemas = 'http://127.0.0.1:8081/subjects/payments-value/versions';
  try {
    await up();
    note(`${(await containers()).length} services are healthy or have exited with 0`);
    await untilSlowly('the trace of the record of first-traces', 30_000, async () =>
      hasReplicatedProduce(spansIn(await compose('logs', '--no-log-prefix', 'jaeger'))),
    );
    await curl('http://127.0.0.1:8080/readyz');
    await curl('--json', JSON.stringify({ schema: '"string"' }), schemas);
    await engine.run('kcat', ['-b', '127.0.0.1:9092', '-P', '-t', 'orders'], { input: 'from the host\n' });

    await compose('stop');
    for (const { Name, State } of await containers())
      expect(State.ExitCode === 0, `${Name} exited with ${State.ExitCode} on SIGTERM`);
    await compose('down');
    await up();
    const values = (await readAll('127.0.0.1:9192', 'orders', engine)).map(([, , value]) => value);
    // first-traces has run twice.
    deepStrictEqual(values.sort(), ['from the host', 'hello', 'hello']);
    deepStrictEqual(JSON.parse(await curl(schemas)), [1]);
  } catch (error) {
    const logs = (await compose('logs', '--tail', '12')).split('\n').filter((line) => !line.startsWith('jaeger'));
    throw withDetails(error, logs.join('\n'));
  } finally {
    await compose('down', '--volumes', '--timeout', '0');
  }
}

/** What the Compose file does not use: a configuration file, `storage format`, and a node in the image of the CLI. */
async function checkFormattedNodes(engine: DockerEngine) {
  const { docker } = engine;
  const controller = `${PROJECT}-controller`;
  const broker = `${PROJECT}-broker`;
  const variables = (values: Record<string, string | number>) =>
    Object.entries(values).flatMap(([key, value]) => ['--env', `${key}=${value}`]);
  const quorum = variables({
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: '101@127.0.0.1:9093',
  });
  const file = join(temporaryDirectory('milena-config'), 'server.properties');
  writeFileSync(file, 'process.roles=controller\nnode.id=101\nlisteners=CONTROLLER://127.0.0.1:9093\n');
  const ofBroker = variables({
    KAFKA_PROCESS_ROLES: 'broker',
    KAFKA_NODE_ID: 1,
    KAFKA_LISTENERS: 'PLAINTEXT://127.0.0.1:9092,INTERNAL://127.0.0.1:9094',
    KAFKA_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
    KAFKA_MONITOR_LISTENERS: 'HTTP://127.0.0.1:9504',
  });
  const asBroker = [...quorum, ...ofBroker, '--network', `container:${controller}`];
  try {
    const mount = ['--volume', `${file}:/etc/milena/server.properties:ro`];
    await docker(['create', '--name', controller, '--read-only', ...mount, ...quorum, 'milena-controller-quorum']);
    const format = ['storage', 'format', '--cluster-id', 'images', '--config', '/etc/milena/server.properties'];
    await docker(['run', '--rm', '--volumes-from', controller, ...quorum, 'milena-cli', ...format]);
    await docker(['start', controller]);
    await docker(['run', '-d', '--name', broker, '--read-only', ...asBroker, '-e', 'CLUSTER_ID=images', 'milena-cli']);
    await untilSlowly('the controller and the broker to be healthy', 120_000, async () =>
      (await inspect(engine, controller, broker)).map(isContainerUp).every(Boolean),
    );
    await docker(['stop', broker]);

    const withoutLibatomic = ['milena-broker', '-c', 'rm /usr/lib/*/libatomic.so* && exec /opt/milena/entrypoint.sh'];
    const asRoot = ['run', '--rm', '--volumes-from', broker, ...asBroker, '--user', '0', '--entrypoint', 'sh'];
    const { code, stderr } = await docker([...asRoot, ...withoutLibatomic], { anyExit: true });
    expect(code === 1 && stderr.includes('libatomic.so.1: cannot open'), `without libatomic: ${stderr}`);
  } catch (error) {
    const logs = [controller, broker].map((name) => docker(['logs', '--tail', '12', name], { anyExit: true }));
    throw withDetails(error, (await Promise.all(logs)).map(({ stderr }) => stderr).join('\n'));
  } finally {
    await docker(['rm', '--force', '--volumes', broker, controller], { anyExit: true });
  }
}

export async function run(note: Note) {
  const engine = await startDocker({ lifetimeMs: timeoutMs });
  try {
    await engine.buildImages(SERVICES);
    await buildJaegerStandIn(engine);
    await checkImages(engine);
    await checkCompose(engine, note);
    await checkFormattedNodes(engine);
  } finally {
    await engine.stop();
  }
}
