import { CommandFailure } from '@milena/cli-runtime';
import { throwOnError, withCluster } from '@milena/cli-runtime/kafka';
import { metadata } from '@milena/kafka-protocol';
import type { KafkaTool, ToolArguments } from './kafka-tool';
import { connected, CONNECTION_OPTIONS, toolConnection, type ToolConnection } from './tool-connection';

const ACTIONS = ['create', 'list', 'describe', 'alter', 'delete'] as const;

/** `kafka-topics`. Only `--list` prints what Kafka prints, because scripts read it. */
export const kafkaTopics: KafkaTool = {
  options: [...CONNECTION_OPTIONS, 'topic', 'partitions', 'replication-factor', 'config'],
  flags: [...ACTIONS, 'if-not-exists', 'if-exists', 'exclude-internal'],
  async run(given, context) {
    const [action, second] = ACTIONS.filter((each) => given.has(each));
    if (action === undefined || second !== undefined)
      return given.fail(`needs exactly one of --${ACTIONS.join(', --')}`);
    if (action !== 'list' && action !== 'describe') given.required('topic');
    if (action !== 'create' && given.has('config')) given.reject(`option --config with --${action}`);
    const connection = await connected(toolConnection(given), context);
    const topic = (...words: string[]) => context.milena('topic', ...words);
    if (action === 'create') {
      const options = ['partitions', 'replication-factor', 'config', 'if-not-exists'];
      const forwarded = options.flatMap((option) => given.forward(option));
      return topic('create', ...connection.words, ...forwarded, '--', given.required('topic'));
    }
    const names = await matchingTopics(given, connection);
    if (action === 'list') return void process.stdout.write(names.map((name) => `${name}\n`).join(''));
    if (names.length === 0) {
      if (given.has('if-exists') || !given.has('topic')) return;
      throw new CommandFailure(1, `Topic '${given.required('topic')}' does not exist as expected`);
    }
    if (action !== 'alter') return topic(action, ...connection.words, '--', ...names);
    const total = given.required('partitions');
    for (const name of names) await topic('add-partitions', ...connection.words, '--total', total, '--', name);
  },
};

/** As in Kafka, `--topic` is a regular expression for the whole name, in which a comma separates alternatives. */
async function matchingTopics(given: ToolArguments, connection: ToolConnection): Promise<readonly string[]> {
  const pattern = topicPattern(given);
  const body = { topics: null, allowAutoTopicCreation: false };
  const { errorCode, topics } = await withCluster(connection, ({ any }) => any.request(metadata, body));
  throwOnError('topics', errorCode);
  const shown = topics.filter(({ isInternal }) => !isInternal || !given.has('exclude-internal'));
  return shown.flatMap(({ name }) => (name !== null && pattern.test(name) ? name : [])).sort();
}

function topicPattern(given: ToolArguments): RegExp {
  const text = given.text('topic') ?? '.*';
  try {
    return new RegExp(`^(?:${text.replaceAll(',', '|').replaceAll(' ', '')})$`);
  } catch {
    return given.fail(`--topic ${text} is an invalid regular expression`);
  }
}
