import { CommandFailure } from '@milena/cli-runtime';
import { valueOrThrow } from '@milena/cli-runtime/kafka';
import type { KafkaClient } from '@milena/kafka-client';

/** The time that a broker gets to learn of a topic that was just created. */
const NEW_TOPIC_MS = 2_000;

/** Returns the number of partitions of a topic. Throws a CommandFailure if it lacks one of `required`, or is unknown. */
export async function partitionCount(client: KafkaClient, topic: string, required: readonly number[]): Promise<number> {
  const found = await client.retry(() => client.metadata.partitionCount(topic), { retryMs: NEW_TOPIC_MS });
  const count = valueOrThrow(`topic ${topic}`, found);
  if (count === 0) throw new CommandFailure(1, `topic ${topic}: has no partitions yet; try again`);
  const missing = required.find((partition) => partition >= count);
  if (missing === undefined) return count;
  throw new CommandFailure(3, `topic ${topic}: has no partition ${missing}, only 0 to ${count - 1}`);
}
