import { join } from 'node:path';
import { startApacheKafka } from '../harness/apache-kafka.ts';
import { startApacheZookeeper } from '../harness/apache-zookeeper.ts';
import type { Note } from '../harness/case-context.ts';
import { checkReauthentication, checkRecords, cliWith, SASL_SESSION_MS } from '../harness/clients/cli-records.ts';
import { kafka2ClassPath } from '../harness/prerequisites.ts';
import { reservePort, writeProperties } from '../harness/properties.ts';
import { temporaryDirectory } from '../harness/temporary-directory.ts';

export const title = "Milena's Kafka client passes the checks of clients/cli-records on Apache Kafka 2.8 and 4.4";
export const needs = ['kcat', 'kafkaTools', 'kafka2', 'zookeeperTools'];
export const tier = 'affected';
export const timeoutMs = 400_000;

const modules = 'org.apache.kafka.common.security';
const set = {
  'group.initial.rebalance.delay.ms': '0',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'connections.max.reauth.ms': `${SASL_SESSION_MS}`,
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${modules}.plain.PlainLoginModule required user_ann="a-long-password";`,
  'listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config': `${modules}.scram.ScramLoginModule required;`,
};

async function checkKafka(directory: string, options: { classPath?: string; zookeeper?: string }) {
  const saslPort = await reservePort();
  const kafka = await startApacheKafka({ ...options, set, saslPort });
  try {
    await checkRecords(kafka.address);
    await cliWith('-b', kafka.address)(['user', 'set', 'ann', '--password-stdin'], 'a-long-password');
    for (const mechanism of ['PLAIN', 'SCRAM-SHA-512']) {
      const file = join(directory, `${mechanism}.properties`);
      writeProperties(file, {
        'security.protocol': 'SASL_PLAINTEXT',
        'sasl.mechanism': mechanism,
        'sasl.jaas.config': 'LoginModule required username="ann" password="a-long-password";',
      });
      await checkReauthentication(cliWith('-b', `127.0.0.1:${saslPort}`, '--command-config', file), mechanism);
    }
  } finally {
    await kafka.stop();
  }
}

export async function run(note: Note) {
  const directory = temporaryDirectory('milena-cli-records');
  const zookeeper = await startApacheZookeeper();
  try {
    await checkKafka(directory, { classPath: kafka2ClassPath(), zookeeper: zookeeper.address });
    note('Apache Kafka 2.8 passed');
    await checkKafka(directory, {});
  } finally {
    await zookeeper.stop();
  }
}
