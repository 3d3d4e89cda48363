import type { Timestamp } from '@bufbuild/protobuf/wkt';
import type { ControllerHistory } from '@milena/metadata-history';
import { success, type Result } from '@milena/model';
import { requestedMs } from '../requests/timestamp-field';

/** A oneof of a request that holds an offset or a time. */
interface Position {
  readonly case: string | undefined;
  readonly value?: bigint | Timestamp | undefined;
}

/**
 * Resolves a position to an offset; undefined if it is unset. A time resolves to the first record that was written at
 * least `afterMs` later, or to the high watermark.
 */
export async function offsetOf(
  history: ControllerHistory,
  { value }: Position,
  afterMs = 0,
): Promise<Result<number | undefined>> {
  if (value === undefined) return success(undefined);
  if (typeof value === 'bigint') return success(Math.min(Number(value), Number.MAX_SAFE_INTEGER - 1));
  const retained = await history.describe(requestedMs(value) + afterMs);
  return retained.ok ? success(retained.value.offsetAtTime) : retained;
}
