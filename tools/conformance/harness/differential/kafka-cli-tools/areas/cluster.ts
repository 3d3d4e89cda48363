import type { RecordingCliRunner } from '../recording-cli-runner.ts';

/** The cluster and its nodes, security, metrics of clients. */
export async function sendRequests(tools: RecordingCliRunner) {
  // docs/reference/protocol-coverage.md covers the rest of the output of these two tools.
  await tools.compare('versions', 'kafka-broker-api-versions', { only: /ADDRESS|Produce|Metadata/ });
  await tools.compare('id', 'kafka-cluster cluster-id --bootstrap-server ADDRESS', { addressed: false });
  await tools.compare('endpoints', 'kafka-cluster list-endpoints --bootstrap-server ADDRESS', {
    addressed: false,
    without: [/127\.0\.0\.1 +\d+/g],
  });
  await tools.compare('unregistered', 'kafka-cluster unregister --id 77 --bootstrap-server ADDRESS', {
    addressed: false,
  });
  await tools.compare('features', 'kafka-features describe', { only: /transaction|group/, without: [/Epoch: \d+/g] });
  await tools.compare('a feature too high', 'kafka-features upgrade --feature transaction.version=99');
  await tools.compare('quorum', 'kafka-metadata-quorum describe --status', { without: [/\b\d+$/g] });
  await tools.compare('replication of the quorum', 'kafka-metadata-quorum describe --replication', {
    without: [/\b\d+\b/g],
  });
  await tools.compare('log directories', 'kafka-log-dirs --describe --topic-list tool-none', {
    without: [/"logDir":"[^"]*"/g],
  });
  await tools.compare('rights', 'kafka-acls --list');
  await tools.compare('a right given', 'kafka-acls --add --allow-principal User:ann --operation Read --topic t');
  const empty = tools.file('empty.properties', '');
  await tools.compare('tokens', `kafka-delegation-tokens --describe --command-config ${empty}`);
  const metrics = 'kafka-client-metrics';
  await tools.compare('subscribed', `${metrics} --alter --name tool --metrics org.apache.kafka. --interval 30000`);
  await tools.compare('subscriptions', `${metrics} --list`);
  await tools.compare('subscription', `${metrics} --describe --name tool`);
  await tools.compare('unsubscribed', `${metrics} --delete --name tool`);
}
