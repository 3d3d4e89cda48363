import type { MoveLimits } from '@milena/metadata';

/** The fields by which a request limits replica moves. */
export interface MoveLimitFields {
  readonly maxConcurrentMoves: number;
  readonly throttleBytesPerSecond: bigint;
}

/** Converts the limits of a request to the controller's. */
export function moveLimits({ maxConcurrentMoves, throttleBytesPerSecond }: MoveLimitFields): MoveLimits {
  return { concurrentMovesMax: maxConcurrentMoves, throttleBytesPerSecond: Number(throttleBytesPerSecond) };
}
