import type { RecordingCliRunner } from '../recording-cli-runner.ts';

/** Records written, read, counted and deleted. */
export async function sendRequests(tools: RecordingCliRunner) {
  const topic = 'tool-records';
  await tools.compare('topic', `kafka-topics --create --topic ${topic} --partitions 1`);
  const keyed = '--reader-property parse.key=true --reader-property key.separator=:';
  await tools.compare('written', `kafka-console-producer --topic ${topic} ${keyed}`, { input: 'a:1\nb:2\nc:3\n' });
  const printed = ['print.key', 'print.offset', 'print.partition', 'print.headers'];
  const formatted = printed.map((each) => `--formatter-property ${each}=true`).join(' ');
  const consume = `kafka-console-consumer --topic ${topic} --from-beginning`;
  await tools.compare('read', `${consume} --max-messages 3 --group tool-readers ${formatted}`);
  await tools.compare('read until nothing comes', `${consume} --timeout-ms 2000 --isolation-level read_committed`);
  await tools.compare('offsets', `kafka-get-offsets --topic ${topic}`);
  await tools.compare('offsets at the start', `kafka-get-offsets --topic ${topic} --time earliest`);
  await tools.compare('offsets of the latest time', `kafka-get-offsets --topic ${topic} --time max-timestamp`, {
    without: [/\d+$/],
  });
  const before = (offset: number, partition = 0) =>
    tools.file(`before-${offset}.json`, { version: 1, partitions: [{ topic, partition, offset }] });
  await tools.compare('deleted', `kafka-delete-records --offset-json-file ${before(2)}`);
  await tools.compare('deleted past the end', `kafka-delete-records --offset-json-file ${before(99)}`);
  await tools.compare('offsets after deletion', `kafka-get-offsets --topic ${topic} --time earliest`);

  const numbers = [/\d+(\.\d+)?/g];
  const performance = `kafka-producer-perf-test --topic ${topic} --num-records 500 --record-size 100 --throughput -1`;
  await tools.compare('producer measured', performance, { without: numbers });
  const measured = `kafka-consumer-perf-test --topic ${topic} --num-records 300`;
  await tools.compare('consumer measured', measured, { without: [/\d+(\.\d+)?(:\d+)*/g] });
  await tools.compare(
    'latency measured',
    `kafka-e2e-latency --topic ${topic} --num-records 20 --producer-acks all --record-size 20`,
    {
      without: numbers,
    },
  );
  await tools.compare('verifiable producer', `kafka-verifiable-producer --topic ${topic} --max-messages 5`, {
    without: [/"avg_throughput":[\d.]+/g],
  });
  await tools.compare(
    'verifiable consumer',
    `kafka-verifiable-consumer --topic ${topic} --group-id verified --max-messages 5`,
  );
}
