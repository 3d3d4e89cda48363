import type { TopicPartition } from '@milena/model';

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

/** Formats the resource name `subjects/<subject>`. */
export function subjectName(subject: string): string {
  return `subjects/${subject}`;
}

/** Formats the resource name `mirrorLinks/<link>`. */
export function mirrorLinkName(link: string): string {
  return `mirrorLinks/${link}`;
}

// The functions below take a name that has passed its rule in validation.proto.

/** Returns the id in a name such as `topics/orders` or `groups/billing`: everything after the first slash. */
export function resourceId(name: string): string {
  return name.slice(name.indexOf('/') + 1);
}

/** Returns the id in `brokers/<id>` or `nodes/<id>`. */
export function nodeIdIn(name: string): number {
  return Number(resourceId(name));
}

/** Returns the partition that `topics/<topic>/partitions/<index>` names. */
export function partitionIn(name: string): TopicPartition {
  const [, topic = '', , index] = name.split('/');
  return { topic, partition: Number(index) };
}
