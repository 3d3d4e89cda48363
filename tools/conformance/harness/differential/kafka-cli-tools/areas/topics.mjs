/** Topics, their configuration, their replicas. */
export async function ask(tools) {
  const topic = 'tool-topic';
  await tools.ask('created', `kafka-topics --create --topic ${topic} --partitions 3 --config retention.ms=3600000`);
  await tools.ask('created again', `kafka-topics --create --topic ${topic}`);
  await tools.ask(
    'created with a wrong configuration',
    'kafka-topics --create --topic wrong --config retention.ms=soon',
  );
  await tools.ask('created with too many replicas', 'kafka-topics --create --topic many --replication-factor 5');
  await tools.ask('listed', 'kafka-topics --list');
  await tools.ask('described', `kafka-topics --describe --topic ${topic}`);
  await tools.ask('an unknown one described', 'kafka-topics --describe --topic nowhere');
  await tools.ask('extended', `kafka-topics --alter --topic ${topic} --partitions 5`);
  await tools.ask('made smaller', `kafka-topics --alter --topic ${topic} --partitions 2`);
  const configs = `kafka-configs --entity-type topics --entity-name ${topic}`;
  await tools.ask('configured', `${configs} --alter --add-config max.message.bytes=2000000`);
  await tools.ask('configured wrongly', `${configs} --alter --add-config no.such.key=1`);
  await tools.ask('configuration', `${configs} --describe`);
  await tools.ask('whole configuration', `${configs} --describe --all`);
  await tools.ask('configuration taken back', `${configs} --alter --delete-config max.message.bytes`);
  await tools.ask('of brokers', 'kafka-configs --entity-type brokers --entity-default --describe');
  await tools.ask(
    'of a broker set',
    'kafka-configs --entity-type brokers --entity-name 1 --alter --add-config log.cleaner.threads=2',
  );
  await tools.ask('of a broker', 'kafka-configs --entity-type brokers --entity-name 1 --describe');
  await tools.ask(
    'quotas set',
    'kafka-configs --alter --add-config producer_byte_rate=1000000 --entity-type users --entity-name ann',
  );
  await tools.ask('quotas', 'kafka-configs --describe --entity-type users --entity-name ann');

  const move = { version: 1, partitions: [{ topic, partition: 0, replicas: [1] }] };
  const moves = tools.file('moves.json', move);
  const reassign = 'kafka-reassign-partitions';
  await tools.ask('reassigned', `${reassign} --execute --reassignment-json-file ${moves}`);
  await tools.ask('reassignment verified', `${reassign} --verify --reassignment-json-file ${moves}`);
  await tools.ask('reassignments', `${reassign} --list`);
  const topics = tools.file('topics.json', { version: 1, topics: [{ topic }] });
  await tools.ask(
    'reassignment proposed',
    `${reassign} --generate --broker-list 1 --topics-to-move-json-file ${topics}`,
  );
  const elect = 'kafka-leader-election --election-type preferred';
  await tools.ask('leader elected', `${elect} --topic ${topic} --partition 0`);
  await tools.ask('leader of an unknown partition elected', `${elect} --topic ${topic} --partition 99`);
  await tools.ask('deleted', `kafka-topics --delete --topic ${topic}`);
  await tools.ask('an unknown one deleted', 'kafka-topics --delete --topic nowhere');
}
