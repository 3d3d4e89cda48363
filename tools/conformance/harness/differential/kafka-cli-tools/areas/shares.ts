import type { RecordingCliRunner } from '../recording-cli-runner.ts';

/** Share groups and their dead-letter queues. */
export async function sendRequests(tools: RecordingCliRunner) {
  const topic = 'tool-shared';
  const group = 'tool-sharers';
  const letters = 'dlq.tool-sharers';
  await tools.compare('topic', `kafka-topics --create --topic ${topic} --partitions 1`);
  const takesLetters = 'errors.deadletterqueue.group.enable=true';
  await tools.compare(
    'topic for dead letters',
    `kafka-topics --create --topic ${letters} --partitions 1 --config ${takesLetters}`,
  );
  await tools.compare('feature', 'kafka-features upgrade --feature share.version=2');
  const configured = ['share.auto.offset.reset=earliest', `errors.deadletterqueue.topic.name=${letters}`];
  const alter = (...configs: string[]) =>
    `kafka-configs --entity-type groups --entity-name ${group} --alter --add-config ${configs.join(',')}`;
  await tools.compare('group configured', alter(...configured));
  const keyed = '--reader-property parse.key=true --reader-property key.separator=:';
  const produce = `kafka-console-producer --topic ${topic} ${keyed}`;
  await tools.compare('written', produce, { input: 'a:1\nb:2\n' });
  const share = `kafka-console-share-consumer --topic ${topic} --group ${group} --timeout-ms 20000`;
  await tools.compare('rejected', `${share} --max-messages 2 --reject`);
  await tools.compare('copies wanted', alter('errors.deadletterqueue.copy.record.enable=true'));
  await tools.compare('written with copies', produce, { input: 'c:3\nd:4\n' });
  await tools.compare('rejected with copies', `${share} --max-messages 2 --reject`);
  await tools.compare('written to be accepted', produce, { input: 'e:5\n' });
  await tools.compare('accepted', `${share} --max-messages 1`);
  const printed = ['print.key', 'print.offset', 'print.partition', 'print.headers'];
  const formatted = printed.map((each) => `--formatter-property ${each}=true`).join(' ');
  await tools.compare(
    'dead letters',
    `kafka-console-consumer --topic ${letters} --from-beginning --max-messages 4 --timeout-ms 20000 ${formatted}`,
  );
  await tools.compare('listed', 'kafka-share-groups --list');
  // Kafka reports the group's start offset with a delay, so it is not compared.
  await tools.compare('described', `kafka-share-groups --describe --group ${group}`, { without: [/\d+(?=\s+0\s*$)/] });
}
