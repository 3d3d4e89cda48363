import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { MILENA_VERSION } from '@milena/model';
import { parse } from 'yaml';
import type { KafkaOptions } from './api/options';
import { startKafka } from './start-kafka';

const USAGE = `milena-kafka: a Kafka broker for development
  --port N           9092; 0 for any that is free
  --brokers N        1; the others listen on the next ports
  --seed FILE        YAML or JSON with the options of startKafka: topics, with their messages
  --data-dir FOLDER  keeps everything for the next start
  --set KEY=VALUE    a key of Kafka's brokers, as KAFKA_* and KAFKA_CFG_* variables are; may be repeated
  --kafka-defaults   groups wait as long as Kafka's do
  --log LEVEL        debug, info, warn or error
  --version          print the version and exit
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
  version: { type: 'boolean' },
  help: { type: 'boolean', short: 'h' },
} as const;

async function main(): Promise<void> {
  const { values: flags } = parseArgs({ options: FLAGS });
  if (flags.help === true) return void process.stdout.write(USAGE);
  if (flags.version === true) return console.log(MILENA_VERSION);
  const seed = ((flags.seed && parse(readFileSync(flags.seed, 'utf8'))) || {}) as KafkaOptions;
  const dataDir = flags['data-dir'] ?? seed.dataDir;
  const developmentDefaults = flags['kafka-defaults'] !== true && seed.developmentDefaults !== false;
  const kafka = await startKafka({
    ...{ ...seed, developmentDefaults, ...(dataDir !== undefined && { dataDir }) },
    port: Number(flags.port ?? seed.port ?? 9092),
    brokers: Number(flags.brokers ?? seed.brokers ?? 1),
    log: (flags.log as KafkaOptions['log']) ?? seed.log ?? 'warn',
    env: { ...seed.env, ...process.env },
    config: { ...seed.config, ...Object.fromEntries((flags.set ?? []).map((each) => each.split(/=(.*)/s))) },
  });
  // The server keeps no process alive.
  const alive = setInterval(() => undefined, 2 ** 30);
  const stop = (): void =>
    void kafka
      .stop()
      .catch(fail)
      .finally(() => clearInterval(alive));
  process.once('SIGINT', stop).once('SIGTERM', stop);
  console.log(
    `Kafka is ready at ${kafka.bootstrapServers}; records are kept in ${dataDir ?? 'memory'}. Ctrl-C stops it. (milena-kafka ${MILENA_VERSION})`,
  );
  if (developmentDefaults)
    console.log('Groups form at once, and let go of a member whose connection closed (not with --kafka-defaults).');
}

function fail(error: Error): void {
  console.error(`milena-kafka: ${error.message}`);
  process.exitCode = 1;
}

main().catch(fail);
