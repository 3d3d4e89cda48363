import type { MoveLimits } from '@milena/metadata';
import { success, type Result } from '@milena/model';
import { invalidField } from '../requests/invalid-field';

/** The fields by which a request limits replica moves. */
export interface MoveLimitFields {
  readonly maxConcurrentMoves: number;
  readonly throttleBytesPerSecond: bigint;
}

/** Validates the limits of a request. */
export function moveLimits({ maxConcurrentMoves, throttleBytesPerSecond }: MoveLimitFields): Result<MoveLimits> {
  if (maxConcurrentMoves < 0) return invalidField('max_concurrent_moves', 'must be positive, or 0 for the default');
  if (throttleBytesPerSecond < 0n || throttleBytesPerSecond > Number.MAX_SAFE_INTEGER) {
    return invalidField(
      'throttle_bytes_per_second',
      `must be from 1 to ${Number.MAX_SAFE_INTEGER}, or 0 for the default`,
    );
  }
  return success({ concurrentMovesMax: maxConcurrentMoves, throttleBytesPerSecond: Number(throttleBytesPerSecond) });
}
