// How to run Apache Kafka on the same hosts, as the reference for the checks.
import { javaClassPath } from '../prerequisites.mjs';
import { NODE_NAMES } from './cluster.mjs';

const JAVA = ['java', '-Xmx512m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', javaClassPath];

/** @type {import('./cluster.mjs').System} */
export const apacheKafkaSystem = {
  name: 'Apache Kafka 4.4',
  roles: ['controller', 'broker'],
  isMilena: false,
  propertiesOf: () => ({
    'listener.name.internal.ssl.client.auth': 'required',
    'listener.name.controller.ssl.client.auth': 'required',
    'listener.name.clients.scram-sha-512.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    'super.users': ['admin', ...NODE_NAMES].map((name) => `User:${name}`).join(';'),
    // The default of 128 MiB does not fit this heap.
    'log.cleaner.dedupe.buffer.size': 16 * 1024 * 1024,
  }),
  formatCommand: [...JAVA, 'kafka.tools.StorageTool', 'format'],
  commandOf: (node) => ({ argv: [...JAVA, 'kafka.Kafka', node.configFile], env: {} }),
  readLogLine: (line) => ({
    warning: /^\[[^\]]*\] (WARN|ERROR) /.test(line) ? line : undefined,
    isReady: line.includes('Kafka Server started'),
  }),
  whyNotReady: async (node) => (node.hasLoggedReady ? undefined : 'it has not logged "Kafka Server started"'),
  changeCounters: async () => [],
};
