import { MalformedInput } from '@milena/bytes';
import type { Rpc } from '@milena/cluster-protocol';
import { failure, success, type Result } from '@milena/model';
import type { CallOrigin, UnaryHandler } from '@milena/platform';

/**
 * Wraps a controller's handler of an RPC in its codec. The result never rejects: a malformed request gets
 * INVALID_REQUEST, and any other exception is a broken invariant and is fatal.
 */
export function rpcHandler<Request, Response>(
  rpc: Rpc<Request, Response>,
  handle: (request: Request, origin: CallOrigin) => Promise<Result<Response>>,
  onFatal: (error: Error) => void,
): UnaryHandler {
  return async (bytes, { trace, callId, metadataOffset }) => {
    try {
      const origin = {
        ...(trace === undefined ? {} : { trace }),
        ...(callId === undefined ? {} : { callId }),
        ...(metadataOffset === undefined ? {} : { metadataOffset }),
      };
      const result = await handle(rpc.decodeRequest(bytes), origin);
      return result.ok ? success(rpc.encodeResponse(result.value)) : result;
    } catch (error) {
      if (error instanceof MalformedInput) return failure('INVALID_REQUEST', error.message);
      onFatal(error instanceof Error ? error : new Error(String(error)));
      return failure('UNKNOWN_SERVER_ERROR', 'fatal internal error in the controller; see its log');
    }
  };
}
