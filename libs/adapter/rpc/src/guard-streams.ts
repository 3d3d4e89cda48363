import { constants, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { status, type Server } from '@grpc/grpc-js';
import { invariant } from '@milena/model';

/** Resets a peer may send at once: as many as the calls it may have under way, which it may all give up together. */
const RESETS_AT_ONCE = 128;
/** Resets a peer may send per second in the long run. */
const RESETS_PER_SECOND = 32;
/** What one call may send to health and reflection, which are for everybody. */
const OPEN_CALL_BYTES_MAX = 64 * 1024;

/** Returns why a call with these headers is rejected; undefined if it is allowed. */
export type CheckHeaders = (headers: IncomingHttpHeaders) => string | undefined;

/** What is private to a server of grpc-js 1.14. */
interface Insides {
  readonly commonServerOptions?: Record<string, unknown>;
  _streamHandler?: (interceptors: unknown, stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void;
}

/**
 * Guards a server against hostile streams. grpc-js has no options for it, so this reaches into it;
 * it must be called before the server makes an injector or binds.
 *
 * - A connection that resets too many is ended (CVE-2023-44487): each costs a call, and the limit on calls never sees it.
 * - A stream that is over before it is handed on is dropped: grpc-js would answer one that it refuses, which throws.
 * - Calls that need no login may send little: grpc-js has one limit for all methods.
 * - A call that `checkHeaders` rejects gets PERMISSION_DENIED, health and reflection included.
 */
export function guardStreams(server: Server, checkHeaders?: CheckHeaders): void {
  const insides = server as unknown as Insides;
  const { commonServerOptions, _streamHandler: serve } = insides;
  invariant(commonServerOptions !== undefined && serve !== undefined, 'grpc-js has changed inside');
  Object.assign(commonServerOptions, { streamResetBurst: RESETS_AT_ONCE, streamResetRate: RESETS_PER_SECOND });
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
