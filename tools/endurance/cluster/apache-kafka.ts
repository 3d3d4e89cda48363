// How to run Apache Kafka on the same hosts, as the reference for the checks.
import { join } from 'node:path';
import { formatKafkaNode, kafkaCommand } from '../../conformance/harness/apache-kafka.ts';
import { readProperties, writeProperties } from '../../conformance/harness/properties.ts';
import { javaClassPath } from '../prerequisites.ts';
import { CERTIFICATE_NAMES, type System } from './cluster.ts';
import type { Node } from './node.ts';

const JAVA = ['-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', javaClassPath];

const configFileOf = (node: Node) => join(node.directory, 'server.properties');

/** Configures and formats a node with the files that `milena cluster init` wrote for it. */
function install(node: Node, option: string) {
  const source = (name: string) => join(node.hostDirectory, node.service, name);
  writeProperties(configFileOf(node), {
    ...readProperties(source('server.properties')),
    'ssl.keystore.location': source('node.pem'),
    'ssl.truststore.location': source('ca.crt'),
    'sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'listener.name.internal.ssl.client.auth': 'required',
    'listener.name.controller.ssl.client.auth': 'required',
    'listener.name.clients.scram-sha-512.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    'super.users': ['admin', ...CERTIFICATE_NAMES].map((name) => `User:${name}`).join(';'),
    // The default of 128 MiB does not fit this heap.
    'log.cleaner.dedupe.buffer.size': 16 * 1024 * 1024,
    'controller.quorum.auto.join.enable': node.role === 'controller',
  });
  const variables = readProperties(source('storage.env'));
  const variable = (name: string) => variables[name]!.slice(1, -1);
  const flags = [];
  if (node.role === 'controller' && option === '--new-cluster')
    flags.push('--initial-controllers', variable('INITIAL_CONTROLLERS'), '--add-scram', variable('ADMIN_CREDENTIAL'));
  else if (node.role === 'controller') flags.push('--no-initial-controllers');
  return formatKafkaNode(configFileOf(node), { java: JAVA, clusterId: variable('CLUSTER_ID'), flags });
}

export const apacheKafkaSystem: System = {
  name: 'Apache Kafka 4.4',
  roles: ['controller', 'broker'],
  isMilena: false,
  brokersPerMachine: 1,
  install,
  // The controllers have controller.quorum.auto.join.enable.
  rejoinQuorum: async () => {},
  commandOf: (node) => ({ argv: kafkaCommand(configFileOf(node), JAVA), env: {} }),
  readLogLine: (line) => ({
    warning: /^\[[^\]]*\] (WARN|ERROR) /.test(line) ? line : undefined,
    isReady: line.includes('Kafka Server started'),
  }),
  whyNotReady: async (node) => (node.hasLoggedReady ? undefined : 'it has not logged "Kafka Server started"'),
  changeCounters: async () => [],
};
