import type { LateBytes } from '@milena/bytes';
import type { Turn } from '@milena/platform';

/** Whose connection it is, as log lines tell it. */
export interface ConnectionInfo {
  /** Unique per connection while the process lives. */
  readonly id: number;
  /** Name of the listener it came in on. */
  readonly listenerName: string;
  /** `host:port` of the client. */
  readonly remoteAddress: string;
  /** Who the client is, in Kafka's text form. */
  readonly principal: string;
}

/** What a request handler is told of the connection a request came in on. */
export interface KafkaConnection extends ConnectionInfo {
  /** Aborted when the connection is closed: nobody will take an answer any more. */
  readonly closed: AbortSignal;
  /** A login has succeeded: the limits for strangers hold no more. */
  admit(): void;
  /** Closes behind the answer to the request that is under way. */
  dismiss(): void;
}

/** An answer without its size prefix, whole or in parts. Late parts are read as the client takes them. */
export type AnswerFrame = Buffer | readonly (Buffer | LateBytes)[];

/**
 * Answers one request frame; undefined when none is wanted. `frame` is valid until the promise settles and reused
 * afterwards. The next request of the connection begins when this one has settled, or has passed its `turn` on. A rejection
 * closes the connection, after what was asked before has been answered; one with a broken invariant is not caught and ends
 * the process.
 */
export type FrameHandler = (frame: Buffer, connection: KafkaConnection, turn: Turn) => Promise<AnswerFrame | undefined>;
