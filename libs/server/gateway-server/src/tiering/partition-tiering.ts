import { fromBinary } from '@bufbuild/protobuf';
import type { AdminCall } from '@milena/admin-api';
import { brokerAdminRpcs } from '@milena/cluster-protocol';
import type { TopicImage } from '@milena/metadata';
import { NO_NODE } from '@milena/model';
import { PartitionTieringSchema, type PartitionTiering } from '@milena/proto/admin/tiered_storage';
import type { GatewayContext } from '../gateway-context';

/** Queries the leaders for the tiering of partitions, with one request each. Returns what they know, by index. */
export async function partitionTiering(
  context: GatewayContext,
  topic: TopicImage,
  indexes: readonly number[],
  call: AdminCall,
): Promise<ReadonlyMap<number, PartitionTiering>> {
  const leaderOf = (index: number): number => topic.partition(index)?.leader ?? NO_NODE;
  const leaders = new Set(indexes.map(leaderOf).filter((id) => id !== NO_NODE));
  const responses = await Promise.all(
    [...leaders].map((leaderId) => {
      const request = { topic: topic.name, partitions: indexes.filter((index) => leaderOf(index) === leaderId) };
      return context.callBroker(leaderId, brokerAdminRpcs.describeRemoteLogs, request, call);
    }),
  );
  const described = responses.flatMap((response) => (response.ok ? response.value.partitions : []));
  return new Map(
    described.flatMap(({ partition, tiering }) => {
      try {
        return [[partition, fromBinary(PartitionTieringSchema, tiering)] as const];
      } catch {
        return [];
      }
    }),
  );
}
