import { deepStrictEqual, match, rejects } from 'node:assert/strict';
import { createPrivateKey, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import type { Note, CaseContext } from '../harness/case-context.ts';
import { monitorPage } from '../harness/clients/metrics-page.ts';
import { withLinkedClusters, type LinkedClusters } from '../harness/mirror/linked-clusters.ts';
import type { SourceKafka } from '../harness/mirror/source-kafka.ts';
import { expect, run as runCommand, until } from '../harness/process.ts';
import { readProperties, writeProperties } from '../harness/properties.ts';
import { administer, backUp } from '../harness/tiered-storage/restore.ts';
import { DEFAULT_BACKUP, startDirectoryStore } from '../harness/tiered-storage/test-store.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title = "a link's password and private key are unencrypted in no file, response or trace";
export const needs = ['kcat', 'kafkaTools'];
export const clusterKinds = ['secured'];
export const tier = 'affected';
export const timeoutMs = 300_000;

/** A secret as text, as hex, and as base64 at each of the three alignments. */
function encodings(secret: string) {
  const base64 = [0, 1, 2].map((skipped) => btoa(secret.slice(skipped)).slice(0, -4));
  return [secret, Buffer.from(secret).toString('hex'), ...base64];
}

/** The content of every file below a directory, by path. */
function filesIn(directory: string) {
  const paths = globSync('**', { cwd: directory }).map((path) => join(directory, path));
  const files = paths.filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
  return Object.fromEntries(files.map((path) => [path, readFileSync(path, 'latin1')]));
}

/** Writes client properties with a client certificate and an encrypted key, and a copy with a wrong password. */
function writeSourceConfigs(source: SourceKafka, directory: string) {
  const pem = readFileSync(source.certificateFile, 'utf8');
  const passphrase = randomUUID();
  const wrongPassword = randomUUID();
  const key = createPrivateKey(pem);
  const encrypted = key.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase });
  const keystore = join(directory, 'client.pem');
  const right = join(directory, 'right');
  const wrong = join(directory, 'wrong');
  writeFileSync(keystore, `${encrypted}${pem.slice(pem.indexOf('-----BEGIN CERTIFICATE'))}`);
  const store = { 'ssl.keystore.type': 'PEM', 'ssl.keystore.location': keystore, 'ssl.key.password': passphrase };
  writeProperties(right, { ...readProperties(source.configFile), ...store });
  writeFileSync(wrong, readFileSync(right, 'utf8').replace(source.password, wrongPassword));
  const keyLine = `${key.export({ type: 'pkcs8', format: 'pem' })}`.split('\n')[1]!;
  return { right, wrong, secrets: [source.password, keyLine, passphrase, wrongPassword] };
}

/**
 * Takes a link through its states and its errors, and returns all that the CLI and the admin API have returned.
 */
async function operate(clusters: LinkedClusters, { right, wrong }: { right: string; wrong: string }) {
  const { source } = clusters;
  const outputs: Record<string, string> = {};
  const mirror = async (words: string, exitCode?: number) =>
    (outputs[words] = JSON.stringify(await clusters.mirror(words, exitCode)));
  const create = (file: string) => `create --source ${source.secureBootstrap} --source-config ${file} --topics orders`;
  await clusters.createSourceTopics({ orders: {} });
  await clusters.produce('orders', 'a');
  match(await mirror(create(wrong), 1), /authenticat/i);
  await mirror(`${create(right)} --dry-run -o json`);
  await mirror(`${create(right)} -o json`);
  await mirror(`${create(right)} -o yaml`, 1);
  await clusters.untilMirrored('orders');
  await mirror('update --rate-limit 10MB/s -o json');
  await mirror(`update --source ${source.secureBootstrap} --source-config ${wrong}`, 1);
  for (const words of ['describe', 'describe --partitions -o json', 'verify -o json']) await mirror(words);

  // The stored password must not go to an address that a caller chooses without knowing it.
  const { name, settings } = await clusters.link();
  const update = (connection: object) =>
    clusters.call('MirrorService/UpdateMirrorLink', { name, settings: { connection } });
  await rejects(update({ ...settings!.connection!, bootstrapServers: ['127.0.0.1:1'] }), /INVALID_ARGUMENT.*password/s);
  const sasl = { ...settings!.connection!.sasl, password: source.password };
  const invalid = {
    'an invalid key': {
      ...settings!.connection!,
      sasl,
      tls: { ...settings!.connection!.tls, privateKeyPem: source.password },
    },
    'an invalid mechanism': { bootstrapServers: ['127.0.0.1:1'], sasl: { ...sasl, mechanism: 'NONE' } },
    'a password of the wrong type': {
      bootstrapServers: ['127.0.0.1:1'],
      sasl: { ...sasl, password: [source.password] },
    },
  };
  for (const [what, connection] of Object.entries(invalid))
    await rejects(update(connection), ({ message }: Error) => Boolean((outputs[what] = message)));

  await source.cli(['user', 'set', 'mirror', '--password-stdin'], randomUUID());
  await source.nodes[0]!.kill();
  await source.nodes[0]!.start();
  outputs.failing = JSON.stringify(
    await clusters.untilLink(({ errorMessage = '' }) => /authenticat/i.test(errorMessage)),
  );
  return outputs;
}

/** Returns what an operator can collect from the cluster, by source. */
async function collect({ cluster }: LinkedClusters, directory: string) {
  const log = join(cluster.data, `controller-${cluster.ids('controller')[0]}`);
  const now = new Date().toISOString();
  const commands = [
    'mirror list -o json',
    'topic describe orders -o json',
    'cluster health -o json',
    'why orders-0 -o json',
    ...['metadata dump', `metadata at ${now}`].flatMap((each) => [each, `${each} -o json`, `${each} ${log} -o json`]),
    `debug bundle ${join(directory, 'bundle.tar.gz')}`,
  ];
  const outputs: Record<string, string> = {};
  for (const words of commands) {
    const { stdout, stderr } = await administer(cluster, words.split(' '), { anyExit: true });
    expect(stdout !== '', `milena ${words} printed nothing: ${stderr}`);
    outputs[words] = `${stdout}${stderr}`;
  }
  for (const { role, id } of cluster.ready.processes)
    outputs[`metrics of ${role}`] = (await monitorPage(cluster.monitor(role, id), '/metrics')).text;
  const bundle = join(directory, 'bundle');
  mkdirSync(bundle);
  await runCommand('tar', ['-xzf', join(directory, 'bundle.tar.gz'), '-C', bundle]);
  return { ...outputs, ...filesIn(bundle) };
}

async function check(
  clusters: LinkedClusters,
  { store, seen }: { store: ReturnType<typeof startDirectoryStore>; seen: { log: string; traces: string } },
) {
  const { cluster, source } = clusters;
  const directory = temporaryDirectory('milena-link-secrets');
  const configs = writeSourceConfigs(source, directory);
  const outputs = { ...(await operate(clusters, configs)), ...(await collect(clusters, directory)) };
  await backUp(cluster);
  await until('the trace of the update', 30_000, () => seen.traces.includes('UpdateMirrorLink'));
  const places = Object.entries({ ...outputs, ...seen, ...filesIn(store.directory), ...filesIn(cluster.data) });
  const having = (text: string) =>
    places.filter(([, content]) => encodings(text).some((each) => content.includes(each))).map(([place]) => place);

  // The search covers something: these places mention the link.
  for (const place of [
    /\.audit$/,
    /^log$/,
    /^metrics/,
    /^metadata dump/,
    /__cluster_metadata-0/,
    /bundle\/milena-debug/,
  ])
    expect(
      places.some(([name, content]) => place.test(name) && /prod(?!uc)/.test(content)),
      `nothing in ${place} names the link`,
    );
  for (const secret of configs.secrets) deepStrictEqual(having(secret), []);
  const key = readFileSync(join(cluster.data, 'mirror.key'), 'utf8').trim();
  expect(having(key).length > 0, 'the search misses the encryption key');
  deepStrictEqual(
    having(key).filter((place) => !/\/(mirror\.key|broker-\d+\.properties)$/.test(place)),
    [],
  );
  return `searched ${places.length} files and responses`;
}

export async function run(note: Note, { startCluster }: CaseContext) {
  const store = startDirectoryStore();
  const seen = { log: '', traces: '' };
  const collector = createServer((request, response) =>
    request.on('data', (chunk: Buffer) => (seen.traces += chunk)).on('end', () => response.end()),
  );
  await once(collector.listen(0, '127.0.0.1'), 'listening');
  const address = collector.address();
  expect(typeof address === 'object' && address !== null, 'the collector has no port');
  const { port } = address;
  const env = { OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`, MILENA_LOG_LEVEL: 'debug' };
  // Without an encryption key, the objects of a backup can be searched.
  const cluster = store.clusterOptions({ set: DEFAULT_BACKUP, env, log: (chunk) => (seen.log += chunk) });
  try {
    await withLinkedClusters({ startCluster, cluster }, async (clusters) =>
      note(await check(clusters, { store, seen })),
    );
  } finally {
    collector.close();
    await store.stop();
  }
}
