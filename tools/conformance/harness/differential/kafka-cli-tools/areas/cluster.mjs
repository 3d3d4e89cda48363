/** The cluster and its nodes, security, metrics of clients. */
export async function ask(tools) {
  // docs/reference/protocol-coverage.md covers the rest of the output of these two tools.
  await tools.ask('versions', 'kafka-broker-api-versions', { only: /ADDRESS|Produce|Metadata/ });
  await tools.ask('id', 'kafka-cluster cluster-id --bootstrap-server ADDRESS', { addressed: false });
  await tools.ask('endpoints', 'kafka-cluster list-endpoints --bootstrap-server ADDRESS', {
    addressed: false,
    without: [/127\.0\.0\.1 +\d+/g],
  });
  await tools.ask('unregistered', 'kafka-cluster unregister --id 77 --bootstrap-server ADDRESS', { addressed: false });
  await tools.ask('features', 'kafka-features describe', { only: /transaction|group/, without: [/Epoch: \d+/g] });
  await tools.ask('a feature too high', 'kafka-features upgrade --feature transaction.version=99');
  await tools.ask('quorum', 'kafka-metadata-quorum describe --status', { without: [/\b\d+$/g] });
  await tools.ask('replication of the quorum', 'kafka-metadata-quorum describe --replication', {
    without: [/\b\d+\b/g],
  });
  await tools.ask('log directories', 'kafka-log-dirs --describe --topic-list tool-none', {
    without: [/"logDir":"[^"]*"/g],
  });
  await tools.ask('rights', 'kafka-acls --list');
  await tools.ask('a right given', 'kafka-acls --add --allow-principal User:ann --operation Read --topic t');
  const empty = tools.file('empty.properties', '');
  await tools.ask('tokens', `kafka-delegation-tokens --describe --command-config ${empty}`);
  const metrics = 'kafka-client-metrics';
  await tools.ask('subscribed', `${metrics} --alter --name tool --metrics org.apache.kafka. --interval 30000`);
  await tools.ask('subscriptions', `${metrics} --list`);
  await tools.ask('subscription', `${metrics} --describe --name tool`);
  await tools.ask('unsubscribed', `${metrics} --delete --name tool`);
}
