import { CommandFailure } from '@milena/cli-runtime';
import { withCluster } from '@milena/cli-runtime/kafka';
import { metadata } from '@milena/kafka-protocol';
import { configBoolean } from '@milena/model';
import type { KafkaTool, ToolArguments, ToolContext } from './kafka-tool';
import { connected, CONNECTION_OPTIONS, toolConnection } from './tool-connection';

/** `kafka-console-producer`. */
export const consoleProducer: KafkaTool = {
  options: [...CONNECTION_OPTIONS, 'broker-list', 'producer.config', 'topic', 'property'],
  flags: [],
  async run(given, context) {
    const separator = keySeparator(given, 'parse.key');
    const target = await topicWords(given, 'producer.config', context);
    await context.milena('produce', ...(separator === undefined ? [] : [`--key-separator=${separator}`]), ...target);
  },
};

/** `kafka-console-consumer`. `--timeout-ms` limits the whole run, where Kafka's limits the wait for each record. */
export const consoleConsumer: KafkaTool = {
  options: [...CONNECTION_OPTIONS, 'consumer.config', 'topic', 'property', 'group', 'max-messages', 'timeout-ms'],
  flags: ['from-beginning'],
  async run(given, context) {
    const separator = keySeparator(given, 'print.key');
    const timeoutMs = given.text('timeout-ms');
    const options = [
      '--raw',
      `--offset=${given.has('from-beginning') ? 'start' : 'end'}`,
      ...given.forward('group'),
      ...given.forward('max-messages', 'count'),
      ...(separator === undefined ? [] : [`--format=%k${separator.replaceAll('%', '%%')}%v\\n`]),
      ...(timeoutMs === undefined ? [] : [`--timeout=${timeoutMs}ms`]),
    ];
    const target = await topicWords(given, 'consumer.config', context);
    await context.milena('consume', ...options, ...target).catch((error: unknown) => {
      // Kafka's tool exits with 0 at its timeout.
      if (!(error instanceof CommandFailure) || error.exitCode !== 124 || timeoutMs === undefined) throw error;
    });
  },
};

/** The `key.separator` property, if the property `switchName` is true. */
function keySeparator(given: ToolArguments, switchName: string): string | undefined {
  const properties = new Map(
    given.all('property').map((each) => [each.replace(/=.*/s, ''), each.replace(/^.*?=/s, '')]),
  );
  const unknown = [...properties.keys()].find((name) => name !== switchName && name !== 'key.separator');
  if (unknown !== undefined) given.fail(`unsupported --property ${unknown}; there are ${switchName} and key.separator`);
  return configBoolean(properties.get(switchName)) === true ? (properties.get('key.separator') ?? '\t') : undefined;
}

/** Lets the broker create the topic, as Kafka's clients do. Returns the words that name the cluster and the topic. */
async function topicWords(given: ToolArguments, configOption: string, context: ToolContext) {
  const name = given.required('topic');
  const connection = await connected(toolConnection(given, configOption), context);
  const body = { topics: [{ name }], allowAutoTopicCreation: true };
  await withCluster(connection, (cluster) =>
    cluster.retry(
      `topic ${name}`,
      async () => (await cluster.any.request(metadata, body)).topics[0] ?? { errorCode: -1 },
    ),
  );
  return [...connection.words, '--', name];
}
