// How to run Apache Kafka 3.9's controller in a migration, and the little that it needs from brokers in ZooKeeper mode.
import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { formatKafkaNode, kafkaCommand } from '../../conformance/harness/apache-kafka.ts';
import { int16, int32 } from '../../conformance/harness/clients/big-endian.ts';
import { kafka3ClassPath } from '../../conformance/harness/prerequisites.ts';
import { capture } from '../../conformance/harness/process.ts';
import type { MigrationController } from '../migration-load.ts';
import type { ClusterZnodes } from './cluster-znodes.ts';

/** The heap and collector of kafka-server-start.sh. */
const asShipped = ['-Xmx1G', '-Xms1G', '-XX:+UseG1GC', '-XX:MaxGCPauseMillis=20'];
const logLevels = [
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
  '-Dorg.slf4j.simpleLogger.log.org.apache.kafka.metadata.migration.KRaftMigrationDriver=info',
];
/** metadata.version 3.9-IV0. */
const metadataVersion = 21;

const compactText = (text: string) => Buffer.concat([Buffer.of(text.length + 1), Buffer.from(text)]);
const noTags = Buffer.of(0);
const nullText = Buffer.of(0);
const oneItem = Buffer.of(2);
const isMigrating = Buffer.of(1);

/** BrokerRegistration version 2, which Milena's protocol library does not have. */
function registration(clusterId: string, { brokerId, port }: ClusterZnodes['brokers'][number]) {
  const header = [int16(62), int16(2), int32(1), int16(0), noTags];
  const identity = [int32(brokerId), compactText(clusterId), Buffer.alloc(16, brokerId)];
  const listeners = [oneItem, compactText('INTERNAL'), compactText('127.0.0.1'), int16(port), int16(0), noTags];
  const features = [oneItem, compactText('metadata.version'), int16(metadataVersion), int16(metadataVersion), noTags];
  const directories = [oneItem, randomBytes(16)];
  const parts = [...header, ...identity, ...listeners, ...features, nullText, isMigrating, ...directories, noTags];
  const request = Buffer.concat(parts);
  return Buffer.concat([int32(request.length), request]);
}

/** Resolves to whether the controller accepted the request. */
function isAccepted(port: number, request: Buffer) {
  const errorCodeAt = 13;
  return new Promise<boolean>((resolve) => {
    const socket = connect(port, '127.0.0.1', () => socket.write(request));
    socket.on('error', () => {}).on('close', () => resolve(false));
    socket.once('data', (response: Buffer) => {
      resolve(response.readInt16BE(errorCodeAt) === 0);
      socket.destroy();
    });
  });
}

export function kafkaController(): MigrationController {
  const classPath = ['-cp', kafka3ClassPath()];
  return {
    name: 'Apache Kafka 3.9.2',
    format: (config, clusterId) => formatKafkaNode(config, { java: classPath, clusterId }),
    command: (config) => kafkaCommand(config, [...asShipped, ...logLevels, ...classPath]),
    loadedMessage: 'Completed migration of metadata from ZooKeeper to KRaft',
    partitionsIn: (line: string) => Number(capture(/PARTITION_RECORD=(\d+)/, line)),
    /** Registers each broker, and retries until it succeeds or the returned function is called. */
    announce(port: number, { id, brokers }) {
      let isStopped = false;
      const register = async (broker: (typeof brokers)[number]) => {
        while (!isStopped && !(await isAccepted(port, registration(id, broker)))) await delay(500);
      };
      for (const broker of brokers) void register(broker);
      return () => (isStopped = true);
    },
  };
}
