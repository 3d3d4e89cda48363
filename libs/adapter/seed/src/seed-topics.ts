import { checkIntegerInRange, checkPropertyNames, entriesOf, textsOf } from './checks';
import { parseMessage, type SeedMessage } from './seed-message';

/** A topic to create. The fields other than `messages` are those of a CreateTopics request; -1 is the broker's default. */
export interface SeedTopic {
  readonly name: string;
  readonly numPartitions: number;
  readonly replicationFactor: number;
  readonly configs: readonly { readonly name: string; readonly value: string }[];
  readonly messages: readonly SeedMessage[];
}

/** Parses `{ partitions, replicationFactor, config, messages }` by name, or a list of names and of such objects with a `name`. */
export function parseTopics(given: unknown = []): readonly SeedTopic[] {
  if (Array.isArray(given)) return given.map(parseListedTopic);
  if (typeof given !== 'object')
    throw new Error('topics must be an array of names, or an object of options by topic name');
  return Object.entries(given ?? {}).map(([name, options]) => parseTopic(name, options ?? {}));
}

/** Parses `KAFKA_CREATE_TOPICS`: `name[:partitions[:replicas[:cleanup policy]]]`, separated by commas or white space. */
export function parseTopicList(text: string): readonly SeedTopic[] {
  // The policy `compact,delete` contains the separator.
  const items = text.match(/[^\s,]+(?:(?<=:compact),delete|(?<=:delete),compact)?(?![^\s,])/g) ?? [];
  return items.map((item) => {
    const [name = '', partitions, replicas, policy, ...more] = item.split(':');
    if (name === '' || more.length > 0) throw new Error(`${item} must be name:partitions:replicas:policy`);
    const numberOf = (part: string | undefined) => (part && /^\d+$/.test(part) ? Number(part) : part || undefined);
    const config = policy ? { 'cleanup.policy': policy } : {};
    return parseTopic(name, { partitions: numberOf(partitions), replicationFactor: numberOf(replicas), config });
  });
}

function parseListedTopic(given: unknown): SeedTopic {
  if (typeof given === 'string' || typeof given === 'number') return parseTopic(String(given), {});
  const { name, ...options } = Object.fromEntries(entriesOf('a topic in a list', given));
  if (typeof name === 'string') return parseTopic(name, options);
  throw new Error('a topic in a list must be a name, or an object such as { name: orders, partitions: 3 }');
}

function parseTopic(name: string, options: unknown): SeedTopic {
  checkPropertyNames(options, ['partitions', 'replicationFactor', 'config', 'messages'], `topic ${name}`);
  const { partitions, replicationFactor } = options;
  checkIntegerInRange(`partitions of ${name}`, partitions, [1, 10_000]);
  checkIntegerInRange(`replicationFactor of ${name}`, replicationFactor, [1, 2 ** 15 - 1]);
  const config = textsOf(`config of ${name}`, options.config);
  return {
    name,
    numPartitions: partitions ?? -1,
    replicationFactor: replicationFactor ?? -1,
    configs: Object.entries(config).map(([key, value]) => ({ name: key, value })),
    messages: [options.messages ?? []].flat().map(parseMessage),
  };
}
