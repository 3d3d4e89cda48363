import { CommandFailure } from '@milena/cli-runtime';
import { throwOnError, type ClusterClient } from '@milena/cli-runtime/kafka';
import { metadata } from '@milena/kafka-protocol';
import { selectPartitions } from '@milena/model';

/** Returns the named partitions of a topic, or all if none is named. Throws a CommandFailure if one does not exist. */
export async function topicPartitions(
  cluster: ClusterClient,
  name: string,
  named: readonly number[] = [],
): Promise<readonly number[]> {
  const [topic] = (await cluster.any.request(metadata, { topics: [{ name }], allowAutoTopicCreation: false })).topics;
  throwOnError(`topic ${name}`, topic?.errorCode ?? -1);
  const selected = selectPartitions({ name, partitionCount: topic?.partitions.length ?? 0 }, named);
  if (!selected.ok) throw new CommandFailure(3, selected.error.message);
  return selected.value;
}
