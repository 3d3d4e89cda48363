import type { RequestHandler } from '@milena/broker-server';
import { joinFrame, type Frame } from '@milena/kafka-protocol';
import { RequestPipeline, type ServiceHost } from '@milena/platform';

/** The RPC method name that carries Kafka connections over the simulated network. */
export const KAFKA_CONNECTION = '/kafka/connection';
/** Maximum requests in flight per connection. A client that sends more is disconnected: a stream cannot be paused. */
const REQUESTS_MAX = 100;

/**
 * Serves the Kafka protocol to simulated clients. A stream is a connection, and each message is a frame without its
 * length prefix. The real listener's `RequestPipeline` decides which requests overlap and the order of the responses.
 */
export function serveKafkaClients(host: ServiceHost, handle: RequestHandler): void {
  let connections = 0;
  host.stream(KAFKA_CONNECTION, (stream, { peer }) => {
    connections += 1;
    const closing = new AbortController();
    const connection = {
      id: connections,
      listenerName: 'PLAINTEXT',
      remoteAddress: peer,
      principal: 'User:ANONYMOUS',
      closed: closing.signal,
      // The simulated listener has no SASL, which alone calls these methods.
      markAuthenticated() {},
      closeAfterResponse() {},
    };
    const requests = new RequestPipeline<Buffer, Frame | undefined>({
      capacity: REQUESTS_MAX,
      handle: (frame, turn) => handle(frame, connection, turn),
      // Overwrite the frame, because a real listener reuses the buffer for the next request.
      onReleased: (frame) => void frame.fill(0xff),
      onResponse: (response) => {
        if (response !== undefined) stream.send(joinFrame(response));
      },
      onRejected: () => stream.cancel(),
    });
    return {
      onMessage(frame) {
        if (!requests.offer(Buffer.from(frame))) stream.cancel();
      },
      onClosed() {
        closing.abort('closed');
        requests.close();
        stream.end();
      },
    };
  });
}
