// Every reader of a user's file gets the same variants of it, as editors and shells save them.
import { X509Certificate } from 'node:crypto';
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { rootCertificates } from 'node:tls';
import { pathToFileURL } from 'node:url';
import { readSchemaFiles } from '../../apps/console/src/pages/topics/records/read-schema-files.ts';
import { parseClusterFile } from '../../apps/milena/src/commands/cluster/init/cluster-file.ts';
import { readClusterFile } from '../../apps/milena/src/commands/cluster/init/cluster-init.ts';
import { readPassword } from '../../apps/milena/src/commands/read-text.ts';
import { createLineEncoder } from '../../apps/milena/src/commands/records/line-encoder.ts';
import { readLines } from '../../apps/milena/src/commands/records/read-lines.ts';
import { readSchemaFile } from '../../apps/milena/src/commands/records/read-schema-file.ts';
import { readSchema, type SchemaFileOptions } from '../../apps/milena/src/commands/schema/schema-file.ts';
import { SecurityDirectory } from '../../apps/milena/src/commands/security/security-directory.ts';
import { containerMachine } from '../../apps/milena/src/container/container-machine.ts';
import { containerSasl } from '../../apps/milena/src/container/container-sasl.ts';
import { loadSeed } from '../../apps/milena/src/dev/load-seed.ts';
import { readJwks } from '../../libs/adapter/authentication/src/read-jwks.ts';
import { loadConfig, type NodeConfig } from '../../libs/adapter/config/src/index.ts';
import { nodeDisk } from '../../libs/adapter/platform-node/src/node-disk.ts';
import { createSchemaEngine } from '../../libs/adapter/schema-formats/src/index.ts';
import { checkTlsFiles } from '../../libs/adapter/telemetry/src/span-export.ts';
import { readCaFile } from '../../libs/adapter/tls/src/index.ts';
import { planId, readPlan } from '../../libs/cli/adopt-commands/src/plan/adoption-plan.ts';
import { readKafkaNodes } from '../../libs/cli/adopt-commands/src/plan/kafka-node.ts';
import { clientProperties, portableSecurity } from '../../libs/cli/cli-runtime/src/kafka/client-security.ts';
import { zookeeperProperties } from '../../libs/cli/cli-runtime/src/zookeeper/zookeeper-properties.ts';
import { openRemoteStores } from '../../libs/process/broker-process/src/open-remote-stores.ts';

const ROOT = join(__dirname, '..', '..');
const directory = mkdtempSync(join(tmpdir(), 'milena Doe, Jane '));
afterAll(() => rmSync(directory, { recursive: true }));

function write(name: string, content: string | Buffer): string {
  const path = join(mkdtempSync(join(directory, 'case-')), name);
  writeFileSync(path, content);
  return path;
}

interface Reader {
  /** The source file that reads the bytes. */
  readonly source: string;
  readonly file: string;
  /** The clean file. Its last line has a character outside ASCII. */
  readonly text: string;
  readonly read: (path: string) => unknown;
  readonly expected: unknown;
}

const PROVIDER = 'org.apache.kafka.common.config.provider';
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const CERTIFICATE = new X509Certificate(rootCertificates[0]!).toString();
const PEM = `${CERTIFICATE}# grün\n`;
const AVRO = '{"type": "string",\n"doc": "grün"}\n';
const PLAN = { clusterId: 'grün', nodes: [], findings: [] };

function nodeConfig(file: string | undefined, ...overrides: string[]): NodeConfig {
  const base = ['process.roles=broker', 'node.id=1', 'listeners=PLAINTEXT://localhost:9092,INTERNAL://localhost:9094'];
  const quorum = ['controller.listener.names=CONTROLLER', 'controller.quorum.bootstrap.servers=localhost:9093'];
  const loaded = loadConfig({
    file,
    environment: {},
    hostname: 'localhost',
    overrides: [...base, ...quorum, ...overrides],
  });
  if (!loaded.ok) throw new Error(loaded.problems.join('\n'));
  return loaded.config;
}

const providedRack = (type: string, variable: string): unknown =>
  nodeConfig(
    undefined,
    'config.providers=p',
    `config.providers.p.class=${PROVIDER}.${type}`,
    `broker.rack=\${p:${variable}}`,
  ).rack;

const engine = createSchemaEngine();
const schemaText = async (path: string): Promise<string> => (await readSchemaFile(engine, path)).text;

const READERS: Readonly<Record<string, Reader>> = {
  'server.properties': {
    source: 'libs/adapter/config/src/properties-file.ts',
    file: 'server.properties',
    text: 'num.partitions=\\\n  3\nbroker.rack=grün\n',
    read: (path) => [nodeConfig(path).server.text('num.partitions'), nodeConfig(path).rack],
    expected: ['3', 'grün'],
  },
  'client properties and profiles': {
    source: 'libs/adapter/config/src/properties-file.ts',
    file: 'client.properties',
    text: 'a=1\nb=grün\n',
    read: (path) => Object.fromEntries(clientProperties(path)),
    expected: { a: '1', b: 'grün' },
  },
  'ZooKeeper properties': {
    source: 'libs/adapter/config/src/properties-file.ts',
    file: 'zookeeper.properties',
    text: 'zookeeper.session.timeout.ms=7000\n# grün\n',
    read: (path) => zookeeperProperties('localhost:2181', path),
    expected: expect.objectContaining({ timeoutMs: 7000 }),
  },
  FileConfigProvider: {
    source: 'libs/adapter/config/src/config-providers.ts',
    file: 'secrets.properties',
    text: 'rack=grün\n',
    read: (path) => providedRack('FileConfigProvider', `${path}:rack`),
    expected: 'grün',
  },
  DirectoryConfigProvider: {
    source: 'libs/adapter/config/src/config-providers.ts',
    file: 'rack',
    text: 'grün\n',
    read: (path) => providedRack('DirectoryConfigProvider', `${dirname(path)}:rack`),
    expected: 'grün',
  },
  "Kafka's server.properties": {
    source: 'libs/cli/adopt-commands/src/plan/kafka-node.ts',
    file: 'server.properties',
    text: 'process.roles=broker\nnode.id=1\nlog.dirs=/grün\n',
    read: (path) => readKafkaNodes(nodeDisk, [path])[0]?.dataDirs,
    expected: ['/grün'],
  },
  'an adoption plan': {
    source: 'libs/cli/adopt-commands/src/plan/adoption-plan.ts',
    file: 'plan.json',
    text: `${JSON.stringify({ version: 1, ...PLAN, id: planId(PLAN as never) })}\n`,
    read: (path) => readPlan(nodeDisk, dirname(path)).clusterId,
    expected: 'grün',
  },
  "the image's JAAS file": {
    source: 'apps/milena/src/container/container-machine.ts',
    file: 'jaas.conf',
    text: `KafkaServer { // users\n${PLAIN} required username="grün"; };\n`,
    read(path) {
      const machine = { ...containerMachine(), readFile: () => containerMachine().readFile(path) };
      return containerSasl(new Map(), { KAFKA_OPTS: '-Djava.security.auth.login.config=jaas.conf' }, machine).login
        ?.module;
    },
    expected: `${PLAIN} required username="grün";`,
  },
  'a CA file': {
    source: 'libs/adapter/tls/src/store-content.ts',
    file: 'ca.crt',
    text: PEM,
    read: readCaFile,
    expected: CERTIFICATE,
  },
  'a PEM truststore': {
    source: 'libs/adapter/tls/src/key-stores.ts',
    file: 'ca.pem',
    text: PEM,
    read: (path) =>
      portableSecurity(
        write('client', `security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=${path}`),
      ).tls?.caCertificatesPem,
    expected: CERTIFICATE,
  },
  "ZooKeeper's truststore": {
    source: 'libs/adapter/config/src/zookeeper-tls.ts',
    file: 'ca.pem',
    text: PEM,
    read(path) {
      const client = write('client', `zookeeper.ssl.client.enable=true\nzookeeper.ssl.truststore.location=${path}`);
      return new X509Certificate(zookeeperProperties('localhost:2181', client).tls!.trusted!).toString();
    },
    expected: CERTIFICATE,
  },
  "the object store's CA": {
    source: 'libs/process/broker-process/src/open-remote-stores.ts',
    file: 'ca.pem',
    text: PEM,
    read(path) {
      const keys = [
        'system.enable=true',
        'url=s3://bucket',
        's3.endpoint=https://localhost:1',
        `s3.ca.location=${path}`,
      ];
      return openRemoteStores(nodeConfig(undefined, ...keys.map((key) => `remote.log.storage.${key}`))).remoteStore;
    },
    expected: expect.anything(),
  },
  "the span exporter's key": {
    source: 'libs/adapter/telemetry/src/span-export.ts',
    file: 'key.pem',
    text: PEM,
    read: (path) =>
      checkTlsFiles({
        CLIENT_KEY: { name: 'key', path },
        CLIENT_CERTIFICATE: { name: 'crt', path: write('crt', PEM) },
      }),
    expected: undefined,
  },
  'a file of milena init': {
    source: 'apps/milena/src/commands/security/security-directory.ts',
    file: 'mirror.key',
    text: 'grün\n',
    read: (path) => new SecurityDirectory(dirname(path)).brokerKeys(),
    expected: { 'mirror.link.encryption.key': 'grün' },
  },
  'a JWKS': {
    source: 'libs/adapter/authentication/src/read-jwks.ts',
    file: 'jwks.json',
    text: '{"keys":\n[{"kid": "grün"}]}\n',
    read: async (path): Promise<unknown> => JSON.parse(await readJwks(pathToFileURL(path), {})),
    expected: { keys: [{ kid: 'grün' }] },
  },
  'a cluster file': {
    source: 'apps/milena/src/commands/cluster/init/cluster-init.ts',
    file: 'cluster.yaml',
    text: 'hosts:\n  - name: one\n    roles: [controller, broker]\n    rack: grün\n',
    read: (path) => parseClusterFile(path, readClusterFile(path)),
    expected: { ok: true, value: { nodes: [expect.anything(), expect.objectContaining({ rack: 'grün' })] } },
  },
  'a seed file': {
    source: 'libs/adapter/seed/src/seed-file.ts',
    file: 'seed.yaml',
    text: 'topics:\n  t:\n    messages:\n      - value: grün\n',
    read: async (path) => String((await loadSeed(path)).topics[0]?.messages[0]?.record.value),
    expected: 'grün',
  },
  'a password': {
    source: 'apps/milena/src/commands/read-text.ts',
    file: 'password.txt',
    text: 'grün\n',
    read: readPassword,
    expected: 'grün',
  },
  'a schema to register': {
    source: 'apps/milena/src/commands/read-text.ts',
    file: 'ORDER.AVSC',
    text: AVRO,
    read: async (path): Promise<unknown> =>
      JSON.parse((await readSchema(path, { reference: [] } as unknown as SchemaFileOptions)).text),
    expected: JSON.parse(AVRO),
  },
  'an Avro schema of records': {
    source: 'apps/milena/src/commands/records/read-schema-file.ts',
    file: 'order.avsc',
    text: AVRO,
    read: schemaText,
    expected: expect.stringMatching(/^\{[^]*"grün"/),
  },
  'a JSON Schema of records': {
    source: 'apps/milena/src/commands/records/read-schema-file.ts',
    file: 'order.json',
    text: '{"type": "string",\n"title": "grün"}\n',
    read: schemaText,
    expected: expect.stringMatching(/^\{[^]*"grün"/),
  },
  'a Protobuf schema of records': {
    source: 'apps/milena/src/commands/records/read-schema-file.ts',
    file: 'ORDER.PROTO',
    text: 'syntax = "proto3"; // an order\nmessage Order { int32 id = 1; } // grün\n',
    read: schemaText,
    expected: expect.stringMatching(/^syntax[^]*grün/),
  },
  "the console's schema files": {
    source: 'apps/console/src/pages/topics/records/read-schema-files.ts',
    file: 'order.avsc',
    text: AVRO,
    read: async (path): Promise<unknown> =>
      JSON.parse((await readSchemaFiles([new File([readFileSync(path)], basename(path))]))[0]!.text),
    expected: JSON.parse(AVRO),
  },
  'JSON Lines': {
    source: 'apps/milena/src/commands/records/record-definitions.ts',
    file: 'orders.jsonl',
    text: '"rot"\n"grün"\n',
    read: async (path) => (await encode(path, { valueSchema: write('order.json', '{}') })).map(String),
    expected: ['"rot"', '"grün"'],
  },
};

/** Returns the values that `milena produce` makes of a file. */
async function encode(path: string, options: { readonly valueSchema: string }): Promise<Buffer[]> {
  const encoder = await createLineEncoder('orders', { bootstrapServer: 'localhost:1', ...options });
  const values: Buffer[] = [];
  for await (const lines of readLines(Readable.from([readFileSync(path)]))) {
    const { records, failure } = await encoder(lines);
    // Standard input has no name.
    if (failure) throw new Error(failure.message.replace(/^line (\d+)/, `${path}:$1`));
    values.push(...records.map(({ value }) => value));
  }
  return values;
}

/** The variants that mean the same as the clean file. */
const EQUIVALENT: Readonly<Record<string, (text: string) => string>> = {
  'as it is': (text) => text,
  'with a byte order mark': (text) => `\ufeff${text}`,
  'with CRLF': (text) => text.replaceAll('\n', '\r\n'),
  'with CR': (text) => text.replaceAll('\n', '\r'),
  'without the last line break': (text) => text.trimEnd(),
  'with blank lines at its end': (text) => `${text}\r\n \n`,
};

/** The variants that are not UTF-8 text, with the line that the error names. */
const NOT_UTF_8: Readonly<Record<string, (text: string) => readonly [Buffer, number]>> = {
  'Latin-1': (text) => [Buffer.from(text, 'latin1'), text.trimEnd().split('\n').length],
  'UTF-16LE': (text) => [Buffer.from(`\ufeff${text}`, 'utf16le'), 1],
  'UTF-16BE': (text) => [Buffer.from(`\ufeff${text}`, 'utf16le').swap16(), 1],
  'UTF-16 without a byte order mark': (text) => [Buffer.from(text, 'utf16le'), 1],
};

describe.each(Object.entries(READERS))('the reader of %s', (_, { file, text, read, expected }) => {
  it.each(Object.entries(EQUIVALENT))('reads the file %s', async (_, change) => {
    expect(await read(write(file, change(text)))).toEqual(expected);
  });

  it.each(Object.entries(NOT_UTF_8))('rejects %s, and names the file, the line and the remedy', async (_, change) => {
    const [bytes, line] = change(text);
    const reading = (async () => read(write(file, bytes)))();
    await expect(reading).rejects.toThrow(`${file}:${line}: not UTF-8 text; save the file as UTF-8`);
  });
});

/** The sources that read only what a program wrote: Milena, Kafka, the kernel, or a client of the control protocol. */
const NOT_FROM_USERS = [
  'apps/milena-kafka/src/probes/users-and-acls.ts',
  'apps/milena-kafka/src/schema-registry/local-schema-log.ts',
  'apps/milena-kafka/src/server/main.ts',
  'apps/milena/src/commands/cluster/init/cluster-directory.ts',
  'apps/milena/src/commands/cluster/rolling-restart/restart-state.ts',
  'apps/milena/src/container/container-state.ts',
  'apps/milena/src/dev/dev-state.ts',
  'libs/adapter/audit-log/',
  'libs/adapter/platform-node/',
  'libs/cli/adopt-commands/src/node/',
  'libs/cli/adopt-commands/src/plan/make-plan.ts',
  'libs/cli/adopt-commands/src/undo/return-node.ts',
  'libs/engine/',
  'libs/harness/',
  'libs/process/gateway-process/src/console/console-files.ts',
  'libs/server/',
];
const READS_FILE =
  /(?<!machine\.)\b(readFile|readFileSync|createReadStream|readTextFile|readSmallFile)\(|process\.stdin|FileReader|\bfile\.(text|arrayBuffer|bytes|stream)\(/;

it('lists every source that reads a file or standard input', () => {
  const sources = globSync('{apps,libs/*}/*/src/**/*.{ts,tsx}', { cwd: ROOT }).filter(
    (path) => !/\.spec\.ts$|\/testing\//.test(path) && !NOT_FROM_USERS.some((prefix) => path.startsWith(prefix)),
  );
  const readers = sources.filter((path) => READS_FILE.test(readFileSync(join(ROOT, path), 'utf8')));
  expect(readers.sort()).toEqual([...new Set(Object.values(READERS).map(({ source }) => source))].sort());
});
