import type { ServerHttp2Stream } from 'node:http2';
import type { Server } from '@grpc/grpc-js';
import { invariant } from '@milena/model';

/** Resets a peer may send at once: as many as the calls it may have under way, which it may all give up together. */
const RESETS_AT_ONCE = 128;
/** Resets a peer may send per second in the long run. */
const RESETS_PER_SECOND = 32;

/** What is private to a server of grpc-js 1.14. */
interface Insides {
  readonly commonServerOptions?: Record<string, unknown>;
  _streamHandler?: (interceptors: unknown, stream: ServerHttp2Stream, headers: unknown) => void;
}

/**
 * Guards a server against streams that are opened only to be reset. grpc-js has no option for it, so this reaches into it;
 * it must be called before the server makes an injector or binds.
 *
 * - A connection that does it too often is ended (CVE-2023-44487): each costs a call, and the limit on calls never sees it.
 * - A stream that is over before it is handed on is dropped: grpc-js would answer one that it refuses, which throws.
 */
export function guardAgainstResets(server: Server): void {
  const insides = server as unknown as Insides;
  const { commonServerOptions, _streamHandler: serve } = insides;
  invariant(commonServerOptions !== undefined && serve !== undefined, 'grpc-js has changed inside');
  Object.assign(commonServerOptions, { streamResetBurst: RESETS_AT_ONCE, streamResetRate: RESETS_PER_SECOND });
  insides._streamHandler = (interceptors, stream, headers) => {
    if (stream.destroyed || stream.closed) stream.on('error', () => {}).destroy();
    else serve.call(server, interceptors, stream, headers);
  };
}
