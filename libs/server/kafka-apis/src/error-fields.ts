import { errorCode, type Result } from '@milena/model';

/** The `errorCode` and `errorMessage` response fields for a result; 0 and null on success. */
export function errorFields(result: Result<unknown>): {
  readonly errorCode: number;
  readonly errorMessage: string | null;
} {
  if (result.ok) return { errorCode: errorCode('NONE'), errorMessage: null };
  return { errorCode: errorCode(result.error.code), errorMessage: result.error.message };
}
