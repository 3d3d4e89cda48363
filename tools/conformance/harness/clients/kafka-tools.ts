// Apache Kafka's command-line tools, unmodified, from its published jars: what bin/kafka-topics.sh and its like run.
import { kafkaClassPath } from '../prerequisites.ts';
import { run } from '../process.ts';
import { javaToolSecurity } from '../secured/client-security.ts';

/** Main class of every script that talks to brokers. */
export const mainClasses = {
  'kafka-acls': 'org.apache.kafka.tools.AclCommand',
  'kafka-broker-api-versions': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  'kafka-client-metrics': 'org.apache.kafka.tools.ClientMetricsCommand',
  'kafka-cluster': 'org.apache.kafka.tools.ClusterTool',
  'kafka-configs': 'org.apache.kafka.tools.ConfigCommand',
  'kafka-console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
  'kafka-console-share-consumer': 'org.apache.kafka.tools.consumer.ConsoleShareConsumer',
  'kafka-console-producer': 'org.apache.kafka.tools.ConsoleProducer',
  'kafka-consumer-groups': 'org.apache.kafka.tools.consumer.group.ConsumerGroupCommand',
  'kafka-consumer-perf-test': 'org.apache.kafka.tools.ConsumerPerformance',
  'kafka-delegation-tokens': 'org.apache.kafka.tools.DelegationTokenCommand',
  'kafka-delete-records': 'org.apache.kafka.tools.DeleteRecordsCommand',
  'kafka-e2e-latency': 'org.apache.kafka.tools.EndToEndLatency',
  'kafka-features': 'org.apache.kafka.tools.FeatureCommand',
  'kafka-get-offsets': 'org.apache.kafka.tools.GetOffsetShell',
  'kafka-groups': 'org.apache.kafka.tools.GroupsCommand',
  'kafka-leader-election': 'org.apache.kafka.tools.LeaderElectionCommand',
  'kafka-log-dirs': 'org.apache.kafka.tools.LogDirsCommand',
  'kafka-metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'kafka-producer-perf-test': 'org.apache.kafka.tools.ProducerPerformance',
  'kafka-reassign-partitions': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'kafka-share-groups': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  'kafka-streams-application-reset': 'org.apache.kafka.tools.StreamsResetter',
  'kafka-streams-groups': 'org.apache.kafka.tools.streams.StreamsGroupCommand',
  'kafka-topics': 'org.apache.kafka.tools.TopicCommand',
  'kafka-transactions': 'org.apache.kafka.tools.TransactionsCommand',
  'kafka-verifiable-consumer': 'org.apache.kafka.tools.VerifiableConsumer',
  'kafka-verifiable-producer': 'org.apache.kafka.tools.VerifiableProducer',
};

export type KafkaToolName = keyof typeof mainClasses;

/** Runs a tool against `bootstrap` and returns its output. Rejects on a non-zero exit code. */
export async function kafkaTool(name: KafkaToolName, bootstrap: string, ...args: string[]) {
  const java = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath(), mainClasses[name]];
  const connection = ['--bootstrap-server', bootstrap, ...javaToolSecurity()];
  const { stdout } = await run('java', [...java, ...connection, ...args], { timeoutMs: 60_000 });
  return stdout;
}

/** Has Java's clients copy `count` records of a partition in transactions; resolves when the last one is committed. */
export function messageCopier(
  bootstrap: string,
  {
    input,
    partition,
    output,
    count,
    id,
  }: { input: string; partition: number; output: string; count: number; id: string },
) {
  const options = {
    'broker-list': bootstrap,
    'input-topic': input,
    'input-partition': partition,
    'output-topic': output,
    'max-messages': count,
    'transaction-size': 50,
    'transactional-id': id,
    'consumer-group': id,
  };
  const args = Object.entries(options).flatMap(([name, value]) => [`--${name}`, `${value}`]);
  const java = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', kafkaClassPath()];
  return run('java', [...java, 'org.apache.kafka.tools.TransactionalMessageCopier', ...args], { timeoutMs: 600_000 });
}

/** What `kafka-dump-log` prints of files, which need no running broker; rejects when it exits non-zero. */
export async function dumpLog(files: readonly string[], ...options: string[]) {
  const java = ['-Xmx256m', '-cp', kafkaClassPath(), 'org.apache.kafka.tools.DumpLogSegments'];
  const { stdout, stderr } = await run('java', [...java, '--files', files.join(','), ...options], {
    timeoutMs: 120_000,
  });
  return stdout + stderr;
}

/** Rows of a table as the tools print them: the first line that has `column` names the columns. */
export function table(text: string, column: string) {
  const lines = text.split('\n').map((line) => line.trim().split(/\s+/));
  const head = lines.findIndex((words) => words.includes(column));
  if (head < 0) throw new Error(`no column ${column} in:\n${text}`);
  return lines
    .slice(head + 1)
    .filter((words) => words.length === lines[head]!.length)
    .map((words) => Object.fromEntries(words.map((word, index) => [lines[head]![index]!, word])));
}
