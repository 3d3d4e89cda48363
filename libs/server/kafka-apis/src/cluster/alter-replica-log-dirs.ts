import { alterReplicaLogDirs } from '@milena/kafka-protocol';
import { errorCode } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { distinctPartitions } from '../distinct-partitions';

/** AlterReplicaLogDirs: assigns replicas to log directories of this broker. */
export const alterReplicaLogDirsApi: ApiHandler<typeof alterReplicaLogDirs> = {
  api: alterReplicaLogDirs,
  handle({ dirs }, { broker }) {
    const topics = new Map<string, Map<number, number>>();
    for (const { path, topics: named } of dirs) {
      for (const [topic, partitions] of distinctPartitions(
        named.map((each) => ({ topic: each.name, partitions: each.partitions })),
      )) {
        const outcomes = topics.get(topic) ?? new Map<number, number>();
        topics.set(topic, outcomes);
        for (const partition of partitions) {
          outcomes.set(partition, errorCode(broker.logDirectories.alterReplicaLogDir({ topic, partition }, path)));
        }
      }
    }
    const results = [...topics].map(([topicName, partitions]) => ({
      topicName,
      partitions: [...partitions].map(([partitionIndex, error]) => ({ partitionIndex, errorCode: error })),
    }));
    return { throttleTimeMs: 0, results };
  },
};
