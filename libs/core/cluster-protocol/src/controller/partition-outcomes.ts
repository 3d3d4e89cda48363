import type { PartitionOutcomes } from '@milena/controller';
import type { Offset } from '@milena/model';
import type { AlterPartitionReassignmentsResponse } from '@milena/proto/controller/partition_placement';
import { naturalFromWire, offsetOrNoneFromWire } from '../wire-values';
import { outcomeFromWire, outcomeToWire } from './wire-outcome';

/** Converts a response with per-partition results to message fields. */
export function partitionOutcomesToWire({ topics, metadataOffset }: PartitionOutcomes) {
  return {
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partition, result }) => ({ partitionIndex: partition, ...outcomeToWire(result) })),
    })),
    metadataOffset: BigInt(metadataOffset),
  };
}

/** Reads a response with per-partition results. */
export function partitionOutcomesFromWire(
  message: Pick<AlterPartitionReassignmentsResponse, 'topics' | 'metadataOffset'>,
): PartitionOutcomes {
  return {
    topics: message.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map((outcome) => ({
        partition: naturalFromWire(outcome.partitionIndex, 'partition'),
        result: outcomeFromWire(outcome, () => null),
      })),
    })),
    metadataOffset: offsetOrNoneFromWire(message.metadataOffset) as Offset,
  };
}
