import type { Frame } from '@milena/kafka-protocol';
import type { Turn } from '@milena/platform';
import type { BrokerContext } from './broker-context';
import type { ClientConnection } from './client-connection';

/**
 * Handles one Kafka request frame (without its length prefix). Resolves to the response frame in parts, so that fetched
 * records are read while they are sent, or to undefined if there is no response (Produce with acks=0). Rejects only if
 * the connection must be closed, e.g. on a malformed request. The next request of a connection may be submitted once
 * the previous one has passed on its `Turn`.
 */
export type RequestHandler = (frame: Buffer, connection: ClientConnection, turn: Turn) => Promise<Frame | undefined>;

/** Creates a broker's request handler from its `BrokerContext`. */
export type RequestHandlerFactory = (context: BrokerContext) => RequestHandler;
