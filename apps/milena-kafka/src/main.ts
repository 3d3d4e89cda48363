import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { MILENA_VERSION } from '@milena/model';
import { readSeedFile } from '@milena/seed';
import type { Kafka, KafkaWithSchemaRegistry } from './api/kafka';
import type { KafkaOptions } from './api/options';
import { startKafka } from './start-kafka';

const USAGE = `milena-kafka: a Kafka broker for development

Options:
  --port N              Port of the first broker; 0 picks a free port (default: 9092)
  --brokers N           Number of brokers, on consecutive ports (default: 1)
  --seed FILE           YAML or JSON file with options of startKafka, such as topics and their messages
  --data-dir DIRECTORY  Persist data across restarts (default: in memory)
  --set KEY=VALUE       Set a broker config key, overriding KAFKA_* and KAFKA_CFG_* variables; repeatable
  --schema-registry     Also run a schema registry, on port 8081; on a free port with --port 0
  --kafka-defaults      Use Kafka's default group timing instead of the development defaults
  --log LEVEL           debug, info, warn or error (default: warn)
  --control             Start no cluster, and serve the control protocol on stdin and stdout
  --version             Print the version

Example:
  npx milena-kafka --brokers 3 --set num.partitions=6
`;
const TEXT = { type: 'string' } as const;
const FLAGS = {
  port: TEXT,
  brokers: TEXT,
  seed: TEXT,
  'data-dir': TEXT,
  log: TEXT,
  set: { ...TEXT, multiple: true },
  'kafka-defaults': { type: 'boolean' },
  'schema-registry': { type: 'boolean' },
  control: { type: 'boolean' },
  version: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

async function main(): Promise<void> {
  const { values: flags } = parseArgs({ options: FLAGS });
  if (flags.help === true) return void process.stdout.write(USAGE);
  if (flags.version === true) return console.log(MILENA_VERSION);
  if (flags.control === true) {
    if (Object.keys(flags).length > 1)
      throw new Error('--control takes no other option; pass them to the method start');
    return void createRequire(__filename)('./thread.js');
  }
  const seed = (flags.seed === undefined ? {} : await readSeedFile(flags.seed)) as KafkaOptions;
  const dataDir = flags['data-dir'] ?? seed.dataDir;
  const developmentDefaults = flags['kafka-defaults'] !== true && (seed.developmentDefaults ?? true);
  const port = Number(flags.port ?? seed.port ?? 9092);
  const registry = seed.schemaRegistry || flags['schema-registry'];
  const kafka = await startKafka({
    ...seed,
    ...(registry && { schemaRegistry: { port: port === 0 ? 0 : 8081, ...(registry !== true && registry) } }),
    developmentDefaults,
    ...(dataDir !== undefined && { dataDir }),
    port,
    brokers: Number(flags.brokers ?? seed.brokers ?? 1),
    log: (flags.log as KafkaOptions['log']) ?? seed.log ?? 'warn',
    env: { ...seed.env, ...process.env },
    config: { ...seed.config, ...Object.fromEntries((flags.set ?? []).map((each) => each.split(/=(.*)/s))) },
  });
  // The server thread does not keep the process alive.
  const alive = setInterval(() => undefined, 2 ** 30);
  const stop = (): void =>
    void kafka
      .stop()
      .catch(fail)
      .finally(() => clearInterval(alive));
  process.once('SIGINT', stop).once('SIGTERM', stop);
  const registryAt = registry
    ? ` and its schema registry at ${(kafka as KafkaWithSchemaRegistry).schemaRegistryUrl}`
    : '';
  console.log(
    `Kafka is ready at ${kafka.bootstrapServers}${registryAt}; records are kept in ${dataDir ?? 'memory'}. Ctrl-C stops it. (milena-kafka ${MILENA_VERSION})`,
  );
  if (seed.tls || seed.users)
    console.log(`Client properties for librdkafka and kcat -F: ${writeClientFiles(kafka, seed)}`);
  if (developmentDefaults)
    console.log(
      'Development defaults: groups rebalance without delay, and a disconnected member is removed at once (disable with --kafka-defaults).',
    );
}

/** Writes a properties file for each user, and the PEM files that it names. Returns the directory, which is removed at exit. */
function writeClientFiles(kafka: Kafka, { users = [] }: KafkaOptions): string {
  const directory = mkdtempSync(join(tmpdir(), 'milena-kafka-'));
  process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const names: readonly string[] = Array.isArray(users) ? users : Object.keys(users);
  for (const user of names.length > 0 ? names : [undefined]) {
    const path = join(directory, user ?? 'client');
    const lines = Object.entries(kafka.clientConfig(user)).map(([key, value]) => {
      const content = /^ssl\.(\w+)\.pem$/.exec(key)?.[1];
      if (content === undefined) return `${key}=${value}\n`;
      writeFileSync(`${path}.${content}.pem`, value);
      return `ssl.${content}.location=${path}.${content}.pem\n`;
    });
    writeFileSync(`${path}.properties`, lines.join(''));
  }
  return directory;
}

function fail(error: Error): void {
  console.error(`milena-kafka: ${error.message}`);
  process.exitCode = 1;
}

main().catch(fail);
