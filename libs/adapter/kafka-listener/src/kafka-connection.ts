import type { LazyBytes } from '@milena/bytes';
import type { Turn } from '@milena/platform';

/** Identifies a client connection, for example in log lines. */
export interface ConnectionInfo {
  /** Connection id, unique for the lifetime of the process. */
  readonly id: number;
  readonly listenerName: string;
  /** `host:port` of the client. */
  readonly remoteAddress: string;
  /** The client's principal, e.g. `User:alice`. */
  readonly principal: string;
}

/** The client connection as seen by a request handler. */
export interface KafkaConnection extends ConnectionInfo {
  /** Aborted when the connection closes, after which no response can be delivered. */
  readonly closed: AbortSignal;
  /** Reports successful authentication, which lifts the limits for unauthenticated clients. Logs then name `principal`. */
  markAuthenticated(principal: string): void;
  /** Closes the connection after the response to the in-flight request. */
  closeAfterResponse(): void;
}

/**
 * A response without its size prefix, as one buffer or in parts. `LazyBytes` parts are read lazily, as the client
 * reads.
 */
export type ResponseFrame = Buffer | readonly (Buffer | LazyBytes)[];

/**
 * Handles one request frame and resolves to the response, or to undefined if the request has none. `frame` is valid
 * until the promise settles and is reused afterwards. The connection's next request starts when this one has settled or
 * has passed on its `turn`. A rejection closes the connection after the responses to earlier requests; an invariant
 * violation is not caught and terminates the process.
 */
export type FrameHandler = (
  frame: Buffer,
  connection: KafkaConnection,
  turn: Turn,
) => Promise<ResponseFrame | undefined>;
