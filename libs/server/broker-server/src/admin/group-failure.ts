import { errorInfo, failure, type ErrorName, type Result } from '@milena/model';

/** Converts an error code of the group coordinator to a failure that names the group. */
export function groupFailure(error: ErrorName, groupId: string): Result<never> {
  return failure(error, `group '${groupId}': ${errorInfo(error).text}`);
}
