import { failure, type Result } from '@milena/model';

/** The error for a change of a topic that does not exist. It starts with Kafka's text, which applications match. */
export function unknownTopic(name: string): Result<never> {
  return failure(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `This server does not host this topic-partition. Topic '${name}' does not exist.`,
  );
}
