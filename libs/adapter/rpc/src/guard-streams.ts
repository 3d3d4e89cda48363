import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { status, type Server } from '@grpc/grpc-js';
import { invariant } from '@milena/model';

/**
 * Burst limit for stream resets from a peer. It equals the limit of concurrent calls, which a peer may all cancel at
 * once.
 */
const RESET_BURST = 128;
/** Sustained limit for stream resets from a peer, per second. */
const RESETS_PER_SECOND = 32;
/** Maximum bytes that one call may send to the health or reflection service, which need no authentication. */
const OPEN_CALL_BYTES_MAX = 64 * 1024;

/** Returns why a call with these headers is rejected; undefined if it is allowed. */
export type CheckHeaders = (headers: IncomingHttpHeaders) => string | undefined;

/** The private members of a grpc-js 1.14 server that `guardStreams` uses. */
interface GrpcServerInternals {
  readonly commonServerOptions?: Record<string, unknown>;
  _streamHandler:
    ((interceptors: unknown, stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void) | undefined;
}

/**
 * Protects a server against malicious HTTP/2 streams. grpc-js has no options for this, so the function uses its private
 * API. Call it before the server creates a connection injector or binds.
 * - A connection that resets too many streams is closed (rapid reset, CVE-2023-44487). Each reset stream costs a call,
 * but never counts against the limit of concurrent calls.
 * - A stream that is already closed is dropped. grpc-js would throw when it sends a rejection on it.
 * - Calls that need no authentication have a small size limit. grpc-js has only one limit for all methods.
 * - A call that `checkHeaders` rejects gets PERMISSION_DENIED, including health and reflection calls.
 */
export function guardStreams(server: Server, checkHeaders?: CheckHeaders): void {
  const insides = server as unknown as GrpcServerInternals;
  const { commonServerOptions, _streamHandler: serve } = insides;
  invariant(
    commonServerOptions !== undefined && serve !== undefined,
    'the grpc-js server has the expected private members',
  );
  Object.assign(commonServerOptions, { streamResetBurst: RESET_BURST, streamResetRate: RESETS_PER_SECOND });
  insides._streamHandler = (interceptors, stream, headers) => {
    if (stream.destroyed || stream.closed) return void stream.on('error', () => {}).destroy();
    const rejection = checkHeaders?.(headers);
    if (rejection !== undefined) return deny(stream, rejection);
    serve.call(server, interceptors, stream, headers);
    if (headers[':path']?.startsWith('/grpc.') === true) limitBytes(stream, OPEN_CALL_BYTES_MAX);
  };
}

function deny(stream: ServerHttp2Stream, message: string): void {
  const outcome = { 'grpc-status': status.PERMISSION_DENIED, 'grpc-message': encodeURI(message) };
  stream.on('error', () => {});
  stream.respond({ ':status': 200, 'content-type': 'application/grpc', ...outcome }, { endStream: true });
}

function limitBytes(stream: ServerHttp2Stream, most: number): void {
  let left = most;
  stream.on('data', ({ length }: Buffer) => {
    left -= length;
    if (left < 0) stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  });
}
