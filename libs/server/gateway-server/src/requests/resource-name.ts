import { success, type Result, type TopicPartition } from '@milena/model';
import { invalidField } from './invalid-field';

/** Maximum length of a resource name. Kafka's names and ids are far shorter. */
const NAME_CHARACTERS_MAX = 4096;
const BROKER_ID_MAX = 2 ** 31 - 1;

/** Formats the resource name `topics/<topic>`. */
export function topicName(topic: string): string {
  return `topics/${topic}`;
}

/** Formats the resource name `topics/<topic>/partitions/<index>`. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `topics/${topic}/partitions/${partition}`;
}

/** Formats the resource name `topics/<topic>/configs/<key>`. */
export function topicConfigName(topic: string, key: string): string {
  return `topics/${topic}/configs/${key}`;
}

/** Formats the resource name `brokers/<id>`. */
export function brokerName(id: number): string {
  return `brokers/${id}`;
}

/** Formats the resource name `nodes/<id>`. */
export function nodeName(id: number): string {
  return `nodes/${id}`;
}

/** Formats the resource name `groups/<id>`. */
export function groupName(groupId: string): string {
  return `groups/${groupId}`;
}

/** Formats the resource name `users/<user>`. */
export function userName(user: string): string {
  return `users/${user}`;
}

/** Formats the resource name `transactions/<transactional id>`. */
export function transactionName(transactionalId: string): string {
  return `transactions/${transactionalId}`;
}

/** Formats the resource name `features/<feature>`. */
export function featureName(feature: string): string {
  return `features/${feature}`;
}

/** Parses the resource name `features/<feature>` in the request field `field`. */
export function parseFeatureName(text: string, field: string): Result<string> {
  const feature = idIn(text, 'features/');
  if (feature === undefined || feature.includes('/')) return invalidField(field, 'must be features/<feature>');
  return success(feature);
}

/** Parses the resource name `topics/<topic>` in the request field `field`. */
export function parseTopicName(text: string, field: string): Result<string> {
  const topic = idIn(text, 'topics/');
  if (topic === undefined || topic.includes('/')) return invalidField(field, 'must be topics/<topic>');
  return success(topic);
}

/** Parses the resource name `topics/<topic>/configs/<key>` in the request field `field`. */
export function parseTopicConfigName(text: string, field: string): Result<{ topic: string; key: string }> {
  const [topics, topic, configs, key, ...rest] = text.slice(0, NAME_CHARACTERS_MAX).split('/');
  const isName = topics === 'topics' && configs === 'configs' && rest.length === 0;
  if (!isName || !topic || !key) return invalidField(field, 'must be topics/<topic>/configs/<key>');
  return success({ topic, key });
}

/** Parses the resource name `brokers/<id>` in the request field `field`. */
export function parseBrokerName(text: string, field: string): Result<number> {
  return parseNodeId(text, { prefix: 'brokers/', field });
}

/** Parses the resource name `nodes/<id>` in the request field `field`. */
export function parseNodeName(text: string, field: string): Result<number> {
  return parseNodeId(text, { prefix: 'nodes/', field });
}

function parseNodeId(
  text: string,
  { prefix, field }: { readonly prefix: string; readonly field: string },
): Result<number> {
  const id = idIn(text, prefix);
  if (id === undefined || !/^\d{1,10}$/.test(id) || Number(id) > BROKER_ID_MAX) {
    return invalidField(field, `must be ${prefix}<id>`);
  }
  return success(Number(id));
}

/** Parses the resource name `groups/<id>` in the request field `field`. The id is everything after the first slash. */
export function parseGroupName(text: string, field: string): Result<string> {
  const groupId = idIn(text, 'groups/');
  return groupId === undefined ? invalidField(field, 'must be groups/<id>') : success(groupId);
}

/** Parses the resource name `users/<user>` in the request field `field`. The user is everything after the first slash. */
export function parseUserName(text: string, field: string): Result<string> {
  const user = idIn(text, 'users/');
  return user === undefined ? invalidField(field, 'must be users/<user>') : success(user);
}

/** Parses the resource name `transactions/<transactional id>` in the request field `field`. */
export function parseTransactionName(text: string, field: string): Result<string> {
  const id = idIn(text, 'transactions/');
  return id === undefined ? invalidField(field, 'must be transactions/<transactional id>') : success(id);
}

/** Parses the resource name `topics/<topic>/partitions/<index>` in the request field `field`. */
export function parsePartitionName(text: string, field: string): Result<TopicPartition> {
  const [, topic, index] = /^topics\/([^/]{1,249})\/partitions\/(\d{1,9})$/.exec(text) ?? [];
  if (topic === undefined) return invalidField(field, 'must be topics/<topic>/partitions/<index>');
  return success({ topic, partition: Number(index) });
}

function idIn(text: string, prefix: string): string | undefined {
  if (!text.startsWith(prefix) || text.length > NAME_CHARACTERS_MAX) return undefined;
  return text.length === prefix.length ? undefined : text.slice(prefix.length);
}
