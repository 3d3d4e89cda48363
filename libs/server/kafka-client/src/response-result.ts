import { errorInfo, errorName, failure, success, type Result } from '@milena/model';

/** The error fields of a response, or of a part of it. */
export interface ResponseError {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

/** Returns `response` if its error code is 0, and otherwise a failure with the broker's or the default message. */
export function responseResult<Response extends ResponseError>(response: Response): Result<Response> {
  if (response.errorCode === 0) return success(response);
  const name = errorName(response.errorCode);
  return failure(name, response.errorMessage || errorInfo(name).text);
}
