/** The options `--throttle`, in bytes per second, and `--max-moves`. */
export interface LimitOptions {
  readonly throttle?: number;
  readonly maxMoves?: number;
}

/** The request fields for the options. */
export function limitFields({ throttle = 0, maxMoves = 0 }: LimitOptions) {
  return { throttleBytesPerSecond: BigInt(throttle), maxConcurrentMoves: maxMoves };
}
