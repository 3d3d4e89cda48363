import type { MessageInitShape } from '@bufbuild/protobuf';
import { MalformedInput } from '@milena/bytes';
import type { Uuid } from '@milena/model';
import type {
  StateBatchSchema as ShareStateBatchSchema,
  StateBatch as WireShareStateBatch,
  SharePartition as WireSharePartition,
} from '@milena/proto/share/share_state';
import { naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';

/** A share partition: a topic partition as consumed by one share group. */
export interface SharePartitionId {
  readonly groupId: string;
  readonly topicId: Uuid;
  readonly partition: number;
}

/** A range of consecutive records with the same delivery state. `deliveryState` is Kafka's id. */
export interface ShareStateBatchData {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryState: number;
  readonly deliveryCount: number;
}

/** Reads a required share partition. Throws MalformedInput if it is missing or invalid. */
export function sharePartitionFromWire(key: WireSharePartition | undefined): SharePartitionId {
  if (key === undefined) throw new MalformedInput('the partition is missing');
  const { groupId, topicId, partition } = key;
  return { groupId, topicId: uuidFromWire(topicId), partition: naturalFromWire(partition, 'partition') };
}

/** Converts state batches to messages. */
export function stateBatchesToWire(
  batches: readonly ShareStateBatchData[],
): MessageInitShape<typeof ShareStateBatchSchema>[] {
  return batches.map(({ firstOffset, lastOffset, ...batch }) => ({
    ...batch,
    firstOffset: BigInt(firstOffset),
    lastOffset: BigInt(lastOffset),
  }));
}

/** Reads state batches from messages. */
export function stateBatchesFromWire(batches: readonly WireShareStateBatch[]): readonly ShareStateBatchData[] {
  return batches.map(({ firstOffset, lastOffset, deliveryState, deliveryCount }) => ({
    firstOffset: offsetFromWire(firstOffset),
    lastOffset: offsetFromWire(lastOffset),
    deliveryState: naturalFromWire(deliveryState, 'delivery state'),
    deliveryCount: naturalFromWire(deliveryCount, 'delivery count'),
  }));
}
