// What the cases that run docs/migrate/live-from-apache-kafka.md against Apache Kafka have in common.
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mainClasses } from '../clients/kafka-tools.ts';
import { kafkaClassPath } from '../prerequisites.ts';
import { until } from '../process.ts';
import { readProperties } from '../properties.ts';
import { kafkajsClient } from '../secured/kafka-clients.ts';
import { writeLinkProperties, type DocumentedCluster } from './documented-cluster.ts';
import type { SourceKafka } from './source-kafka.ts';

/** The clusters of a migration, and the directory in which the page's commands run. */
export interface MigrationSetup {
  source: SourceKafka;
  target: DocumentedCluster;
  directory: string;
}

export const PAGE = 'migrate/live-from-apache-kafka.md';
const PASSWORD = 'the-password-of-the-link';

const kafkaScripts = () =>
  (['kafka-acls', 'kafka-configs'] as const)
    .map((name) => `${name}.sh() { java -XX:TieredStopAtLevel=1 -cp '${kafkaClassPath()}' ${mainClasses[name]} "$@"; }`)
    .join('\n');

/** Writes the files that the page's commands name, and returns the options of `pageRunner`. */
export function preparePage({ source, target, directory }: MigrationSetup) {
  copyFileSync(readProperties(source.configFile)['ssl.truststore.location']!, join(directory, 'kafka-ca.crt'));
  writeFileSync(join(directory, 'admin.properties'), '');
  writeLinkProperties(PAGE, join(directory, 'source.properties'), { PASSWORD });
  return {
    values: {
      '--bootstrap-server kafka-1:9092': `--bootstrap-server ${source.bootstrap}`,
      'kafka-1:9092': source.secureBootstrap,
      PASSWORD,
    },
    cwd: directory,
    env: { ...target.env, MILENA_PROFILE: 'milena' },
    functions: kafkaScripts(),
  };
}

/** Writes a record to Kafka as a user to whom its ACLs apply. */
export async function writeToKafka(source: SourceKafka, directory: string, topic = 'orders') {
  await source.cli(['user', 'set', 'billing', '--password-stdin'], PASSWORD);
  const login = { address: source.secureBootstrap, ca: join(directory, 'kafka-ca.crt'), mechanism: 'scram-sha-512' };
  const producer = kafkajsClient({ ...login, user: 'billing', password: PASSWORD }).producer();
  await until('Kafka to know the user', 60_000, () =>
    producer.connect().then(
      () => true,
      () => false,
    ),
  );
  await producer.send({ topic, messages: [{ value: 'forgotten' }] }).finally(() => producer.disconnect());
}
