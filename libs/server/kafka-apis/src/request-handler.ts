import type { Frame } from '@milena/kafka-protocol';
import type { Turn } from '@milena/platform';
import type { BrokerContext } from './broker-context';
import type { ClientConnection } from './client-connection';

/**
 * Answers one frame of the Kafka protocol (without its length). Resolves to the response frame in pieces, so that
 * fetched records are read as they are sent, or to undefined when the request wants none (produce with acks=0). Rejects only when the connection must be closed, e.g. on malformed bytes.
 * Requests of one connection may be handed in as soon as the one before has passed its turn on.
 */
export type RequestHandler = (frame: Buffer, connection: ClientConnection, turn: Turn) => Promise<Frame | undefined>;

/** Makes the handler of a broker from what the broker hands to its APIs. */
export type RequestHandlerFactory = (context: BrokerContext) => RequestHandler;
