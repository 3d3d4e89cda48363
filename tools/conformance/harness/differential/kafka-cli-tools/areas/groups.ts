import { until } from '../../../process.ts';
import type { RecordingCliRunner } from '../recording-cli-runner.ts';

/** Groups, their offsets, transactions. */
export async function sendRequests(tools: RecordingCliRunner) {
  const topic = 'tool-grouped';
  const group = 'tool-group';
  await tools.compare('topic', `kafka-topics --create --topic ${topic} --partitions 1`);
  await tools.compare('written', `kafka-console-producer --topic ${topic}`, { input: '1\n2\n3\n4\n' });
  await tools.compare(
    'read',
    `kafka-console-consumer --topic ${topic} --from-beginning --max-messages 4 --group ${group}`,
  );
  const groups = 'kafka-consumer-groups';
  await tools.compare('listed', `${groups} --list`);
  await tools.compare('listed with states', `${groups} --list --state`);
  await tools.compare('all listed', 'kafka-groups --list');
  await tools.compare('described', `${groups} --describe --group ${group}`);
  await tools.compare('members', `${groups} --describe --group ${group} --members --verbose`);
  await tools.compare('state', `${groups} --describe --group ${group} --state`);
  await tools.compare('an unknown one described', `${groups} --describe --group nobody`);
  const reset = `${groups} --group ${group} --topic ${topic} --reset-offsets`;
  await tools.compare('reset planned', `${reset} --to-earliest --dry-run`);
  await tools.compare('reset', `${reset} --shift-by -1 --execute`);
  await tools.compare('offsets deleted', `${groups} --delete-offsets --group ${group} --topic ${topic}`);
  await tools.compare('deleted', `${groups} --delete --group ${group}`);
  await tools.compare('an unknown one deleted', `${groups} --delete --group nobody`);
  await tools.compare(
    'of streams reset',
    `kafka-streams-application-reset --application-id app --input-topics ${topic} --dry-run`,
  );

  const written = 'tool-transactions';
  await tools.compare('topic of transactions', `kafka-topics --create --topic ${written} --partitions 1`);
  const transactional = `kafka-producer-perf-test --topic ${written} --num-records 20 --record-size 10 --throughput -1`;
  await tools.compare(
    'transactions written',
    `${transactional} --transactional-id tool --transaction-duration-ms 100`,
    {
      without: [/\d+(\.\d+)?/g],
    },
  );
  const transactions = 'kafka-transactions';
  // EndTxn returns before the markers are written.
  const list = () => tools.compare('transactions', `${transactions} list`, { without: [/\b\d+\b/g] });
  await until('the transaction to be complete', 30_000, async () => !(await list()).includes('PrepareCommit'));
  await tools.compare('transactions by pattern', `${transactions} list --transactional-id-pattern to.*`, {
    without: [/\b\d+\b/g],
  });
  await tools.compare('a transaction', `${transactions} describe --transactional-id tool`, { without: [/\b\d+\b/g] });
  await tools.compare('producers', `${transactions} describe-producers --topic ${written} --partition 0`, {
    without: [/\b\d+\b/g],
  });
  await tools.compare('hanging transactions', `${transactions} find-hanging --broker-id 1`);
}
