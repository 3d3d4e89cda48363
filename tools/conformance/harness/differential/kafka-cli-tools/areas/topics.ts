import type { RecordingCliRunner } from '../recording-cli-runner.ts';

/** Topics, their configuration, their replicas. */
export async function sendRequests(tools: RecordingCliRunner) {
  const topic = 'tool-topic';
  await tools.compare('created', `kafka-topics --create --topic ${topic} --partitions 3 --config retention.ms=3600000`);
  await tools.compare('created again', `kafka-topics --create --topic ${topic}`);
  await tools.compare(
    'created with a wrong configuration',
    'kafka-topics --create --topic wrong --config retention.ms=soon',
  );
  await tools.compare('created with too many replicas', 'kafka-topics --create --topic many --replication-factor 5');
  await tools.compare('listed', 'kafka-topics --list');
  await tools.compare('described', `kafka-topics --describe --topic ${topic}`);
  await tools.compare('an unknown one described', 'kafka-topics --describe --topic nowhere');
  await tools.compare('extended', `kafka-topics --alter --topic ${topic} --partitions 5`);
  await tools.compare('made smaller', `kafka-topics --alter --topic ${topic} --partitions 2`);
  const configs = `kafka-configs --entity-type topics --entity-name ${topic}`;
  await tools.compare('configured', `${configs} --alter --add-config max.message.bytes=2000000`);
  await tools.compare('configured wrongly', `${configs} --alter --add-config no.such.key=1`);
  await tools.compare('configuration', `${configs} --describe`);
  await tools.compare('whole configuration', `${configs} --describe --all`);
  await tools.compare('configuration taken back', `${configs} --alter --delete-config max.message.bytes`);
  await tools.compare('of brokers', 'kafka-configs --entity-type brokers --entity-default --describe');
  await tools.compare(
    'of a broker set',
    'kafka-configs --entity-type brokers --entity-name 1 --alter --add-config log.cleaner.threads=2',
  );
  await tools.compare('of a broker', 'kafka-configs --entity-type brokers --entity-name 1 --describe');
  await tools.compare(
    'quotas set',
    'kafka-configs --alter --add-config producer_byte_rate=1000000 --entity-type users --entity-name ann',
  );
  await tools.compare('quotas', 'kafka-configs --describe --entity-type users --entity-name ann');

  const move = { version: 1, partitions: [{ topic, partition: 0, replicas: [1] }] };
  const moves = tools.file('moves.json', move);
  const reassign = 'kafka-reassign-partitions';
  await tools.compare('reassigned', `${reassign} --execute --reassignment-json-file ${moves}`);
  await tools.compare('reassignment verified', `${reassign} --verify --reassignment-json-file ${moves}`);
  await tools.compare('reassignments', `${reassign} --list`);
  const topics = tools.file('topics.json', { version: 1, topics: [{ topic }] });
  await tools.compare(
    'reassignment proposed',
    `${reassign} --generate --broker-list 1 --topics-to-move-json-file ${topics}`,
  );
  const elect = 'kafka-leader-election --election-type preferred';
  await tools.compare('leader elected', `${elect} --topic ${topic} --partition 0`);
  await tools.compare('leader of an unknown partition elected', `${elect} --topic ${topic} --partition 99`);
  await tools.compare('deleted', `kafka-topics --delete --topic ${topic}`);
  await tools.compare('an unknown one deleted', 'kafka-topics --delete --topic nowhere');
}
