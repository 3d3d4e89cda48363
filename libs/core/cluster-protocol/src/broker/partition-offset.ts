import type { Offset } from '@milena/model';
import { naturalFromWire, offsetFromWire } from '../wire-values';

/** An offset in one partition. The enclosing request names the topic. */
export interface PartitionOffset {
  readonly partition: number;
  readonly offset: Offset;
}

interface Wire {
  readonly partition: number;
  readonly offset: bigint;
}

/** Converts a PartitionOffset to message fields. */
export function partitionOffsetToWire({ partition, offset }: PartitionOffset): Wire {
  return { partition, offset: BigInt(offset) };
}

/** Reads a PartitionOffset. Throws MalformedInput for negative numbers. */
export function partitionOffsetFromWire({ partition, offset }: Wire): PartitionOffset {
  return { partition: naturalFromWire(partition, 'partition'), offset: offsetFromWire(offset) };
}
