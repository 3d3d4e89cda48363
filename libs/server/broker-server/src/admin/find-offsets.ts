import type { Plain } from '@milena/cluster-protocol';
import type { BrokerContext } from '@milena/kafka-apis';
import { errorInfo, failure, NO_EPOCH, offset, success, topicPartitionName, type Result } from '@milena/model';
import type { FindOffsetsRequest, FindOffsetsResponse } from '@milena/proto/broker/broker_admin';
import type { OffsetQueryResult, OffsetSpec } from '@milena/replica-manager';

/** For partitions that this broker leads, returns the first offset at or after a timestamp, or else the end offset. */
export async function findOffsets(
  replicas: Pick<BrokerContext['replicaManager'], 'listOffsets'>,
  { topic, partitions, timestamp }: Plain<FindOffsetsRequest>,
): Promise<Result<Plain<FindOffsetsResponse>>> {
  const send = (spec: OffsetSpec) => {
    const how = { spec, currentLeaderEpoch: NO_EPOCH, isolation: 'uncommitted' } as const;
    const queries = partitions.map((partition) => ({ ...how, topicPartition: { topic, partition } }));
    return new Promise<readonly OffsetQueryResult[]>((resolve) => replicas.listOffsets(queries, resolve));
  };
  // Get the end offsets first: a record appended between the two lookups is then either found or past that end.
  const ends = await send('latest');
  const found = await send(timestamp);
  const failed = [...ends, ...found].find(({ error }) => error !== 'NONE');
  if (failed !== undefined && failed.error !== 'NONE')
    return failure(failed.error, `${topicPartitionName(failed.topicPartition)}: ${errorInfo(failed.error).text}`);
  const offsets = ends.map(({ topicPartition: { partition }, offset: end }, index) => {
    const at = found[index]?.offset ?? -1;
    return { partition, offset: offset(at < 0 ? end : at) };
  });
  return success({ offsets });
}
