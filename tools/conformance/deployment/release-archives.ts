import { once } from 'node:events';
import { globSync, mkdirSync, readFileSync, renameSync, statSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type * as Receiver from '../../../apps/milena/test/otlp-receiver.ts';
import { loadSource } from '../../generate/load-source.ts';
import { version } from '../../release/archives.ts';
import { startArchiveCluster, WITHOUT_NODE } from '../harness/archive-cluster.ts';
import { buildArchives, unpackArchives, type Release } from '../harness/archives.ts';
import type { Note } from '../harness/case-context.ts';
import { adminCallers } from '../harness/clients/admin-callers.ts';
import { produceLines } from '../harness/clients/kcat.ts';
import type { Cluster } from '../harness/cluster.ts';
import { olderNodes } from '../harness/prerequisites.ts';
import { expect, run as runCommand, until, type RunOptions, type RunResult } from '../harness/process.ts';
import { registryCalls } from '../harness/schema-registry.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

type Archive = Release[string];

/** A component of an SBOM, or a package.json. */
interface Package {
  name: string;
  version: string;
}

export const title =
  'the release archives form a cluster without Node or the repository: five codecs, a consumer group and tracing';
export const needs = ['kcat', 'olderNodes'];
export const tier = 'affected';
export const timeoutMs = 900_000;
export const covers = ['tools/release/', 'tools/build/', 'package-lock.json'];

const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const RECORDS_PER_CODEC = 100;

const mib = (bytes: number) => `${(bytes / 2 ** 20).toFixed(0)} MiB`;
const launch = ({ command }: Archive, args: string[], options: RunOptions = {}) =>
  runCommand(command, args, { cwd: tmpdir(), ...options, env: { ...WITHOUT_NODE, ...options.env } });

/** Checks --version and --help, and that the SBOM lists every package in the archive. */
async function checkContent(service: string, archive: Archive, note: Note) {
  const { home, archiveBytes } = archive;
  const printed = (await launch(archive, ['--version'])).stdout.trim();
  expect(printed === version, `${service} --version printed ${printed}`);
  expect((await launch(archive, ['--help'])).stdout.startsWith('Usage: milena'), `${service} --help printed no usage`);
  const json = <Content>(path: string): Content => JSON.parse(readFileSync(join(home, path), 'utf8'));
  const listed = json<{ components: Package[] }>('sbom.cdx.json').components.map(
    (each) => `${each.name}@${each.version}`,
  );
  const packages = globSync('lib/**/node_modules/{*,@*/*}/package.json', { cwd: home }).map(json<Package>);
  const missing = packages.map((each) => `${each.name}@${each.version}`).filter((each) => !listed.includes(each));
  expect(packages.length > 0 && missing.length === 0, `the SBOM of ${service} lacks ${missing}`);
  const hasRocksDb = packages.some(({ name }) => name === 'rocksdb-native');
  expect(hasRocksDb === ['broker', 'cli'].includes(service), `${service} ${hasRocksDb ? 'has' : 'lacks'} RocksDB`);
  const hasConsole = [
    globSync('lib/*/console/index.html', { cwd: home }).length > 0,
    listed.some((each) => each.startsWith('react-dom@')),
    readFileSync(join(home, 'THIRD-PARTY-NOTICES.txt'), 'utf8').includes('\nreact-dom '),
  ];
  expect(
    hasConsole.every((has) => has === ['admin-gateway', 'cli'].includes(service)),
    `the web console in the files, SBOM and notices of ${service}: ${hasConsole}`,
  );
  expect(!packages.some(({ name }) => name.startsWith('react')), `${service} has packages that the console bundles`);
  const bytes = globSync('**', { cwd: home }).reduce((sum, path) => sum + statSync(join(home, path)).size, 0);
  note(`${service}: ${mib(archiveBytes)} at gzip level 1, ${mib(bytes)} unpacked, ${listed.length} SBOM components`);
}

/** A broker that lacks a module, or has an old Node, exits with one line before it touches a log directory. */
async function checkBrokenInstallation(broker: Archive) {
  const args = ['--config', join(broker.home, 'config', 'broker.properties'), '--set', `log.dirs=${broker.home}/data`];
  const rejects = ({ code, stderr }: RunResult, text: string) =>
    expect(code === 1 && /^broker: .*\n$/.test(stderr) && stderr.includes(text), `${text}: exit ${code}, ${stderr}`);
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:1' };
  for (const name of ['snappy', 'lz4-napi', 'rocksdb-native', '@node-rs/crc32', '@opentelemetry/sdk-trace']) {
    const path = join(broker.home, 'lib', 'node_modules', name);
    renameSync(path, `${path}.hidden`);
    rejects(await launch(broker, args, { anyExit: true, env }), name);
    renameSync(`${path}.hidden`, path);
  }
  const main = join(broker.home, 'lib', 'broker', 'main.js');
  rejects(await runCommand(olderNodes()[0]!, [main, ...args], { anyExit: true }), 'Node 24 or later is required');
}

async function checkRecords(cluster: Cluster, cli: Archive) {
  const client = ['-b', cluster.bootstrap, '--command-config', join(cli.home, 'config', 'cli.properties')];
  await launch(cli, ['topic', 'create', 'codecs', '--partitions', '1', ...client]);
  // Long, repetitive values, because librdkafka does not compress a batch that would not shrink.
  const lines = (codec: string) =>
    Array.from({ length: RECORDS_PER_CODEC }, (_, at) => `${at}-${codec.repeat(50)}\n`).join('');
  for (const codec of CODECS) await produceLines(cluster.bootstrap, 'codecs', lines(codec), { codec });
  const sent = CODECS.map(lines).join('');
  const read = await launch(cli, ['consume', 'codecs', '-e', ...client]);
  expect(read.stdout === sent, `milena consume printed other records: ${read.stdout.slice(0, 500)}`);
  const member = ['-b', cluster.bootstrap, '-G', 'billing', '-X', 'auto.offset.reset=earliest', '-e', '-q', 'codecs'];
  expect((await runCommand('kcat', member)).stdout === sent, 'the consumer group read other records');
  await launch(cli, ['produce', 'codecs', ...client], { input: 'last\n' });
  expect((await runCommand('kcat', member)).stdout === 'last\n', 'the group did not resume at its committed offset');
}

/** The gateway serves the page of the web console and the files that it names. */
async function checkConsole(cluster: Cluster) {
  const root = `http://${cluster.listener('gateway', 201, 'HTTP')}/`;
  const page = await (await fetch(root, { headers: { accept: 'text/html' } })).text();
  const assets = page.match(/assets\/[\w.-]+/g) ?? [];
  expect(assets.length > 0, `the gateway did not serve the web console: ${page.slice(0, 500)}`);
  for (const asset of assets) expect((await fetch(root + asset, { method: 'HEAD' })).ok, `failed to load ${asset}`);
}

/** The stateless services each serve a request, and all five services export spans. */
async function checkTraces(cluster: Cluster, receiver: { spans: readonly { service: string }[] }) {
  const call = adminCallers['JSON over HTTP']({ http: cluster.listener('gateway', 201, 'HTTP') });
  await call('TopicService/ListTopics', {});
  await openZookeeperSession(cluster.listener('zookeeper', 301, 'ZOOKEEPER'));
  // Only a registration loads the parsers, which are a file of their own in the archive.
  const registered = await registryCalls(cluster)<{ id: number }>('POST', '/subjects/codecs-value/versions', {
    schema: '"string"',
  });
  expect(registered.body.id === 1, `failed to register a schema: ${JSON.stringify(registered)}`);
  for (const name of ['controller', 'broker', 'gateway', 'shim', 'registry'])
    await until(`a span of a ${name}`, 30_000, () => receiver.spans.some(({ service }) => service.startsWith(name)));
}

/** Sends a ConnectRequest and a getChildren request for `/`, and waits for a response. */
async function openZookeeperSession(address: string) {
  const [host, port] = address.split(':');
  const connectRequest = `0000002d 00000000 ${'0'.repeat(16)} 00007530 ${'0'.repeat(16)} 00000010 ${'0'.repeat(32)} 00`;
  const socket = connect(Number(port), host);
  try {
    for (const request of [connectRequest, '0000000e 00000001 00000008 00000001 2f 00']) {
      socket.write(Buffer.from(request.replaceAll(' ', ''), 'hex'));
      await once(socket, 'data', { signal: AbortSignal.timeout(30_000) });
    }
  } finally {
    socket.destroy();
  }
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-archives');
  const built = join(directory, 'built');
  const data = join(directory, 'data');
  const { OtlpReceiver }: typeof Receiver = await loadSource('apps/milena/test/otlp-receiver.ts');
  const receiver = await OtlpReceiver.start();
  let cluster: Cluster | undefined;
  try {
    await buildArchives(built, { level: 1 });
    await runCommand('sha256sum', ['--check', 'SHA256SUMS'], { cwd: built });
    const release = await unpackArchives(built, directory);
    for (const [service, archive] of Object.entries(release)) await checkContent(service, archive, note);
    await checkBrokenInstallation(release.broker!);
    mkdirSync(data);
    const counts = { controller: 1, broker: 1, gateway: 1, zookeeper: 1, registry: 1 };
    ({ cluster } = await startArchiveCluster({ release, counts, directory: data, env: receiver.environment }));
    await checkRecords(cluster, release.cli!);
    await checkConsole(cluster);
    await checkTraces(cluster, receiver);
    expect(!cluster.recentLog().includes('configuration warning'), 'a sample configuration causes a warning');
    note(`${CODECS.join(', ')} read by the CLI and a consumer group; ${receiver.spans.length} spans of five services`);
  } finally {
    await cluster?.stop();
    receiver.stop();
  }
}
