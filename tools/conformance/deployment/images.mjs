import { spawn } from 'node:child_process';
import { chownSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { produceLines } from '../harness/clients/kcat.mjs';
import { buildImages } from '../harness/images.mjs';
import { expect, run as runCommand, until, withDetails } from '../harness/process.mjs';
import { reservePort } from '../harness/properties.mjs';

export const title = 'the six images form a cluster as user 10001 on read-only root file systems';
export const needs = ['kcat', 'buildah', 'baseImage'];
export const tier = 'full';
export const timeoutMs = 1_800_000;
export const covers = ['docker/Dockerfile', 'docker/entrypoint.sh', 'docker/health-check.cjs', 'tools/release/'];

/** What a container engine does, without the network namespace. Arguments: root, volume, user, then `env`'s. */
const CONTAIN = `set -e; root=$1 volume=$2 user=$3; shift 3
mount --bind "$root" "$root"; mount -o remount,bind,ro "$root"
mount --bind "$volume" "$root/var/lib/milena"; mount --rbind /proc "$root/proc"; mount --rbind /dev "$root/dev"
exec chroot --userspec="$user" "$root" /usr/bin/env -i "$@"`;

/** Unpacks a docker-archive file into `directory`. Returns its root file system and its configuration. */
async function unpackImage(file, directory) {
  const root = join(directory, 'root');
  mkdirSync(root, { recursive: true });
  const untar = (archive, into) => runCommand('tar', ['-xf', archive, '-C', into], { timeoutMs: 300_000 });
  await untar(file, directory);
  const json = (name) => JSON.parse(readFileSync(join(directory, name), 'utf8'));
  const [manifest] = json('manifest.json');
  for (const layer of manifest.Layers) await untar(join(directory, layer), root);
  return { root, config: json(manifest.Config).config };
}

/** A container of `image` with a new volume and the variables `env`. */
function createContainer({ root, config }, { directory, env }) {
  const volume = mkdtempSync(join(directory, 'volume-'));
  chownSync(volume, 10001, 0);
  const variables = [...config.Env, ...Object.entries(env).map(([key, value]) => `${key}=${value}`)];
  const argsOf = (argv, from = root) => [
    '--mount',
    'sh',
    '-c',
    CONTAIN,
    'sh',
    from,
    volume,
    config.User,
    ...variables,
    ...argv,
  ];
  return {
    start: () => spawn('unshare', argsOf(config.Entrypoint), { stdio: ['ignore', 'ignore', 'pipe'] }),
    /** Runs the entry point to its end, optionally that of the CLI image on the same volume. */
    run: (args, cli) =>
      runCommand('unshare', argsOf([...(cli ? ['MILENA_APP=cli'] : []), ...config.Entrypoint, ...args], cli?.root), {
        anyExit: true,
      }),
    isHealthy: async () =>
      (await runCommand('unshare', argsOf(config.Healthcheck.Test.slice(1)), { anyExit: true })).code === 0,
  };
}

/** The variables of one node for each image. The CLI image runs a second broker, formatted by CLUSTER_ID. */
async function planNodes() {
  const address = async () => `127.0.0.1:${await reservePort()}`;
  const controller = await address();
  const bootstrap = await address();
  const node = async (role, id, keys) => ({
    KAFKA_PROCESS_ROLES: role,
    KAFKA_NODE_ID: id,
    KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
    KAFKA_CONTROLLER_QUORUM_VOTERS: `101@${controller}`,
    KAFKA_MONITOR_LISTENERS: `HTTP://${await address()}`,
    ...keys,
  });
  const broker = async (id, client) =>
    node('broker', id, {
      KAFKA_LISTENERS: `PLAINTEXT://${client},INTERNAL://${await address()}`,
      KAFKA_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 2,
    });
  const variables = {
    'controller-quorum': await node('controller', 101, { KAFKA_LISTENERS: `CONTROLLER://${controller}` }),
    broker: await broker(1, bootstrap),
    cli: { ...(await broker(2, await address())), CLUSTER_ID: 'images' },
    'admin-gateway': await node('gateway', 201, {
      KAFKA_LOG_DIRS: '/var/lib/milena',
      KAFKA_ADMIN_LISTENERS: `GRPC://${await address()},HTTP://${await address()}`,
    }),
    'zookeeper-shim': await node('zookeeper', 301, {
      KAFKA_ZOOKEEPER_LISTENERS: `ZOOKEEPER://${await address()},GRPC://${await address()}`,
    }),
    'schema-registry': await node('registry', 401, {
      KAFKA_SCHEMA_REGISTRY_LISTENERS: `HTTP://${await address()},GRPC://${await address()}`,
    }),
  };
  return { bootstrap, variables };
}

async function checkCluster(images, directory) {
  const { bootstrap, variables } = await planNodes();
  writeFileSync(join(images['zookeeper-shim'].root, 'etc/milena/server.properties'), 'log.dirs=/var/lib/milena\n');
  const containers = new Map(
    Object.entries(variables).map(([service, env]) => [service, createContainer(images[service], { directory, env })]),
  );
  for (const service of ['controller-quorum', 'broker']) {
    const formatted = await containers.get(service)?.run(['storage', 'format', '--cluster-id', 'images'], images.cli);
    expect(formatted?.code === 0, `failed to format the volume of ${service}: ${formatted?.stderr}`);
  }
  expect((await containers.get('broker')?.isHealthy()) === false, 'a broker that does not run is healthy');
  const children = [...containers.values()].map((container) => container.start());
  let log = '';
  for (const child of children) child.stderr.on('data', (chunk) => (log = (log + chunk).slice(-6000)));
  try {
    for (const [service, { isHealthy }] of containers) await until(`${service} to be healthy`, 120_000, isHealthy);
    await containers.get('cli')?.run(['topic', 'create', 'orders', '--replication-factor', '2', '-b', bootstrap]);
    await produceLines(bootstrap, 'orders', 'first\n', { timeoutMs: 60_000 });
    const member = ['-b', bootstrap, '-G', 'billing', '-X', 'auto.offset.reset=earliest', '-e', '-q', 'orders'];
    expect((await runCommand('kcat', member)).stdout === 'first\n', 'the consumer group read other records');
    for (const child of children.toReversed()) {
      child.kill('SIGTERM');
      await until('a container to exit with code 0', 30_000, () => child.exitCode === 0);
    }
  } catch (error) {
    throw withDetails(error, log);
  } finally {
    // tini forwards SIGTERM. After a SIGKILL, the service would outlive it.
    for (const child of children) child.kill('SIGTERM');
  }
  for (const path of globSync('usr/lib/*/libatomic.so*', { cwd: images.broker.root }))
    rmSync(join(images.broker.root, path));
  const broken = await containers.get('broker')?.run([]);
  expect(
    broken?.code === 1 && broken.stderr.includes('libatomic.so.1: cannot open'),
    `without libatomic: ${broken?.stderr}`,
  );
}

export async function run(note) {
  const directory = mkdtempSync(join(tmpdir(), 'milena-images-'));
  try {
    const images = [];
    for (const [service, { file }] of Object.entries(await buildImages(directory))) {
      const image = await unpackImage(file, join(directory, service));
      const { User, Labels } = image.config;
      expect(User === '10001:10001', `${service} runs as ${User}`);
      expect(Labels['org.opencontainers.image.title'] === `milena-${service}`, `${service} has no OCI title`);
      note(`${service}: ${(statSync(file).size / 2 ** 20).toFixed(0)} MiB uncompressed`);
      images.push([service, image]);
    }
    await checkCluster(Object.fromEntries(images), directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
