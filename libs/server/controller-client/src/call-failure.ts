import { MalformedInput } from '@milena/bytes';
import type { Rpc } from '@milena/cluster-protocol';
import { failure, success, type ErrorName, type Failure, type Result } from '@milena/model';
import type { ChannelFailure } from '@milena/platform';

/**
 * Converts a failed call to a Kafka error: the peer's own error if it sent one, REQUEST_TIMED_OUT if it is unknown
 * whether the peer executed the request, or `unreachable` if it certainly did not.
 */
export function callFailure(
  { reason, status, failure: remoteFailure, message }: ChannelFailure,
  unreachable: ErrorName,
  peer: string,
): Failure {
  if (remoteFailure !== undefined) return remoteFailure;
  if (reason === 'timeout' || reason === 'reset' || status === 'DEADLINE_EXCEEDED') {
    return failure('REQUEST_TIMED_OUT', `${peer} did not respond in time: ${message}`).error;
  }
  if (status === 'UNIMPLEMENTED')
    return failure('UNSUPPORTED_VERSION', `${peer} runs a version that does not support this request: ${message}`)
      .error;
  return failure(unreachable, `${peer} cannot be reached: ${message}`).error;
}

/** Decodes the response in `bytes`. Fails with UNKNOWN_SERVER_ERROR if it is malformed. */
export function decodePeerResponse<Request, Response>(
  rpc: Rpc<Request, Response>,
  bytes: Uint8Array,
  peer: string,
): Result<Response> {
  try {
    return success(rpc.decodeResponse(bytes));
  } catch (error) {
    if (!(error instanceof MalformedInput)) throw error;
    return failure('UNKNOWN_SERVER_ERROR', `failed to decode the response from ${peer}: ${error.message}`);
  }
}
