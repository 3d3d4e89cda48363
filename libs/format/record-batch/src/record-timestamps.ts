// A record may have any 64-bit timestamp, such as one in nanoseconds. What is written back into a batch is computed
// exactly, and what is compared or indexed is clamped (decision 3).
import type { Int64, TimestampMs } from '@milena/model';

/** Adds two 64-bit values. It overflows as Java does, whose producer has computed the deltas. */
export function addInt64(left: Int64, right: Int64): Int64 {
  if (typeof left === 'number' && typeof right === 'number' && Number.isSafeInteger(left + right)) return left + right;
  const sum = BigInt.asIntN(64, BigInt(left) + BigInt(right));
  return Number.isSafeInteger(Number(sum)) ? Number(sum) : sum;
}

/** Returns the safe integer that is nearest to a timestamp. */
export function clampTimestamp(timestamp: Int64): TimestampMs {
  return Math.max(Number.MIN_SAFE_INTEGER, Math.min(Number(timestamp), Number.MAX_SAFE_INTEGER)) as TimestampMs;
}
