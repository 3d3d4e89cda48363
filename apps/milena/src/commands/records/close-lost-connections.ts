import type { Connection } from '@platformatic/kafka';

/** A producer or a consumer of @platformatic/kafka. */
interface RecordClient {
  on(event: 'client:broker:disconnect', listener: (event: { connection: Connection }) => void): unknown;
}

/**
 * Makes the client close every connection that a broker has closed. The library otherwise retains the connection's timer
 * for SASL re-authentication, which keeps the process from exiting until the SASL session would have ended.
 */
export function closeLostConnections<Client extends RecordClient>(client: Client): Client {
  client.on('client:broker:disconnect', ({ connection }) => connection.close(() => undefined));
  return client;
}
