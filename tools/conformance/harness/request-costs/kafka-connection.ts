import type { Socket } from 'node:net';
import type * as Protocol from '@milena/kafka-protocol';
import type { Fields, Api, MessageInput } from '@milena/kafka-protocol';
import { connectToBroker } from '../secured/connect-to-broker.ts';

/** The exports of libs/format/kafka-protocol, as `loadSource` returns them. */
export type KafkaProtocol = typeof Protocol;

export type KafkaConnection = Awaited<ReturnType<typeof kafkaConnection>>;

/** A connection that sends one request at a time, encoded with Milena's own schemas in the newest version of the API. */
export async function kafkaConnection(
  address: string,
  connectTo: (address: string) => Promise<Socket> = connectToBroker,
) {
  const socket = await connectTo(address);
  const chunks: AsyncIterator<Buffer, undefined> = socket[Symbol.asyncIterator]();
  /** Resolves to the response frame, or to undefined if the server closes the connection. */
  async function exchange(request: Buffer) {
    const size = Buffer.alloc(4);
    size.writeInt32BE(request.length);
    socket.write(Buffer.concat([size, request]));
    const received: Buffer[] = [];
    for (let bytes = 0, expected = Infinity; bytes < expected;) {
      const { done, value } = await chunks.next().catch(() => ({ done: true, value: undefined }) as const);
      if (done) return undefined;
      received.push(value);
      bytes += value.length;
      if (expected === Infinity && bytes >= 4) expected = 4 + Buffer.concat(received).readInt32BE();
    }
    return Buffer.concat(received).subarray(4);
  }
  async function call<Request extends Fields, Response extends Fields>(
    api: Api<Request, Response>,
    body: MessageInput<Request>,
  ) {
    const frame = await exchange(encodeRequest(api, body));
    if (frame === undefined) throw new Error(`${api.name} closed the connection`);
    return api.decodeResponse(api.versions.max, frame).body;
  }
  return { exchange, call, close: () => socket.destroy() };
}

/** A request without its size prefix. */
export const encodeRequest = <Request extends Fields>(
  api: Api<Request>,
  body: MessageInput<Request>,
  apiVersion = api.versions.max,
) => api.encodeRequest({ apiVersion, correlationId: 1, clientId: 'request-costs' }, body);
