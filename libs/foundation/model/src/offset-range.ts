/**
 * The largest accepted offset: far beyond the end of any log, and small enough that offsets counted from it remain safe
 * integers.
 */
export const OFFSET_MAX = Number.MAX_SAFE_INTEGER - 2 ** 33;

/** Whether the broker can store an offset of a request and compute with it. False for every value that decoding has clamped. */
export function isOffsetInRange(offset: number): boolean {
  return Math.abs(offset) <= OFFSET_MAX;
}
