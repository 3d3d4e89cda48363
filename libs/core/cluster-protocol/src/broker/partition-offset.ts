import type { Offset } from '@milena/model';
import { naturalFromWire, offsetFromWire } from '../wire-values';

/** An offset in a partition of a topic that is named beside it. */
export interface PartitionOffset {
  readonly partition: number;
  readonly offset: Offset;
}

interface Wire {
  readonly partition: number;
  readonly offset: bigint;
}

/** As message fields. */
export function partitionOffsetToWire({ partition, offset }: PartitionOffset): Wire {
  return { partition, offset: BigInt(offset) };
}

/** Throws MalformedInput for negative numbers. */
export function partitionOffsetFromWire({ partition, offset }: Wire): PartitionOffset {
  return { partition: naturalFromWire(partition, 'partition'), offset: offsetFromWire(offset) };
}
