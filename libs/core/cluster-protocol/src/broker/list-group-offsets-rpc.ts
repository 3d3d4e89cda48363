import type { Int64, Result, TopicPartition } from '@milena/model';
import {
  BatchGetGroupOffsetsRequestSchema,
  BatchGetGroupOffsetsResponseSchema,
  BrokerListGroupOffsetsRequestSchema,
  BrokerListGroupOffsetsResponseSchema,
  type WireGroupOffset,
} from '@milena/proto';
import { outcomeFromWire, outcomeToWire } from '../controller/wire-outcome';
import { defineRpc } from '../old-rpc';
import { naturalFromWire, naturalOrNoneFromWire, offsetFromWire, offsetOrNoneFromWire } from '../wire-values';
import { afterFromWire, afterToWire, partitionFromWire, partitionToWire } from './partition-key';

/** Request for one page of a group's committed offsets. */
export interface BrokerListGroupOffsetsRequest {
  readonly groupId: string;
  /** Returns only partitions that sort after this one; unset for the first page. */
  readonly after?: TopicPartition;
  readonly limit: number;
}

/** A committed offset. */
export interface BrokerGroupOffset {
  readonly topicPartition: TopicPartition;
  /** The next offset to consume. A client may have committed any value from 0 to 2^63 - 1. */
  readonly offset: Int64;
  /** Leader epoch of the last consumed record; NO_EPOCH if the client did not commit one. */
  readonly leaderEpoch: number;
  readonly metadata: string;
  /** Set only for a share group: the records that are neither acknowledged nor archived; -1 if unknown. */
  readonly shareLag?: number;
}

/** One page of a group's committed offsets, sorted by topic and partition. */
export interface BrokerListGroupOffsetsResponse {
  readonly offsets: readonly BrokerGroupOffset[];
}

/** Lists a group's committed offsets. Fails with GROUP_ID_NOT_FOUND if the group does not exist. */
export const listGroupOffsetsRpc = defineRpc(
  'broker.v1.BrokerAdminService/ListGroupOffsets',
  {
    schema: BrokerListGroupOffsetsRequestSchema,
    toWire: ({ groupId, after, limit }: BrokerListGroupOffsetsRequest) => ({ groupId, ...afterToWire(after), limit }),
    fromWire: ({ groupId, after, limit }): BrokerListGroupOffsetsRequest => ({
      groupId,
      ...afterFromWire(after),
      limit: naturalFromWire(limit, 'limit'),
    }),
  },
  {
    schema: BrokerListGroupOffsetsResponseSchema,
    toWire: ({ offsets }: BrokerListGroupOffsetsResponse) => ({ offsets: offsets.map(groupOffsetToWire) }),
    fromWire: ({ offsets }): BrokerListGroupOffsetsResponse => ({ offsets: offsets.map(groupOffsetFromWire) }),
  },
);

/** Returns all offsets of the first of the given groups, in request order: at least one, and as many as fit. */
export const batchGetGroupOffsetsRpc = defineRpc(
  'broker.v1.BrokerAdminService/BatchGetGroupOffsets',
  {
    schema: BatchGetGroupOffsetsRequestSchema,
    toWire: (groupIds: readonly string[]) => ({ groupIds: [...groupIds] }),
    fromWire: ({ groupIds }): readonly string[] => groupIds,
  },
  {
    schema: BatchGetGroupOffsetsResponseSchema,
    toWire: (groups: readonly Result<readonly BrokerGroupOffset[]>[]) => ({
      groups: groups.map((group) => ({
        ...outcomeToWire(group),
        offsets: group.ok ? group.value.map(groupOffsetToWire) : [],
      })),
    }),
    fromWire: ({ groups }): readonly Result<readonly BrokerGroupOffset[]>[] =>
      groups.map((group) => outcomeFromWire(group, () => group.offsets.map(groupOffsetFromWire))),
  },
);

function groupOffsetToWire({ topicPartition, offset, leaderEpoch, metadata, shareLag }: BrokerGroupOffset) {
  const share = shareLag === undefined ? {} : { shareLag: BigInt(shareLag) };
  return { partition: partitionToWire(topicPartition), offset: BigInt(offset), leaderEpoch, metadata, ...share };
}

function groupOffsetFromWire({
  partition,
  offset,
  leaderEpoch,
  metadata,
  shareLag,
}: WireGroupOffset): BrokerGroupOffset {
  return {
    topicPartition: partitionFromWire(partition),
    offset: offset > Number.MAX_SAFE_INTEGER ? offset : offsetFromWire(offset),
    leaderEpoch: naturalOrNoneFromWire(leaderEpoch, 'leader epoch'),
    metadata,
    ...(shareLag === undefined ? {} : { shareLag: offsetOrNoneFromWire(shareLag) }),
  };
}
