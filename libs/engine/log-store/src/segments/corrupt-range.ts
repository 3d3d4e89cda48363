import type { Offset } from '@milena/model';

/** Adjacent bytes of a segment that are not valid batches, and the offsets [from, upTo) that they may have held. */
export interface CorruptRange {
  readonly segmentBaseOffset: Offset;
  /** File position of the first byte. */
  readonly position: number;
  readonly bytes: number;
  readonly from: Offset;
  readonly upTo: Offset;
  /** The first defect in the range, such as `CRC mismatch`. */
  readonly reason: string;
}

/** The place at which a read found corrupt data. */
export interface LogCorruption {
  readonly segmentBaseOffset: Offset;
  /** File position of the corrupt batch. */
  readonly position: number;
  /** The first offset that could not be read. */
  readonly offset: Offset;
  readonly reason: string;
}
