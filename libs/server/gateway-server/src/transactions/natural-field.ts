import { success, type Result } from '@milena/model';
import { invalidField } from '../requests/invalid-field';

/** Converts the int64 request field `field`, which must not be negative, to a number. */
export function naturalField(field: string, value: bigint): Result<number> {
  if (value >= 0n && value <= Number.MAX_SAFE_INTEGER) return success(Number(value));
  return invalidField(field, `must be a number from 0 to ${Number.MAX_SAFE_INTEGER}`);
}
