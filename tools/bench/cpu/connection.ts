// A connection to a broker that pipelines requests and allocates no memory for responses, so the client stays cheap.
import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { Api, Fields, Message, MessageInput } from '@milena/kafka-protocol';

const RESPONSE_WITHIN_MS = 60_000;
const SIZE_BYTES = 4;
/** Fixed, so that the requests stay the same when Milena learns a newer version. */
const VERSIONS: Record<string, number> = {
  Produce: 13,
  Fetch: 17,
  ListOffsets: 7,
  Metadata: 12,
  CreateTopics: 7,
  DeleteTopics: 5,
  InitProducerId: 4,
  FindCoordinator: 4,
  EndTxn: 5,
};

/** Encodes a request with its size prefix. */
export function encodeRequest<Request extends Fields, Response extends Fields>(
  api: Api<Request, Response>,
  body: MessageInput<Request>,
) {
  const request = api.encodeRequest({ apiVersion: VERSIONS[api.name]!, correlationId: 0, clientId: 'bench' }, body);
  const frame = Buffer.concat([Buffer.alloc(SIZE_BYTES), request]);
  frame.writeInt32BE(request.length);
  return frame;
}

/** Returns a function that takes the chunks of a stream, and calls `onFrame` with a temporary view of each frame. */
function frameSplitter(onFrame: (frame: Buffer) => void) {
  let buffer = Buffer.alloc(0);
  let end = 0;
  return (chunk: Buffer) => {
    if (end + chunk.length > buffer.length) buffer = Buffer.concat([buffer], 2 * (end + chunk.length));
    end += chunk.copy(buffer, end);
    let start = 0;
    while (end - start >= SIZE_BYTES) {
      const next = start + SIZE_BYTES + buffer.readInt32BE(start);
      if (next > end) break;
      onFrame(buffer.subarray(start + SIZE_BYTES, next));
      start = next;
    }
    if (start > 0) end = buffer.copy(buffer, 0, start, end);
  };
}

export interface Endpoint {
  host: string;
  port: number;
}

export type Connection = Awaited<ReturnType<typeof openConnection>>;

/**
 * Connects to a broker, with TLS if `ca` is given. Any failure closes the connection and rejects all its requests.
 */
export async function openConnection({ host, port, ca }: Endpoint & { ca?: Buffer | undefined }) {
  const inFlight: { onResponse: (frame: Buffer) => void; reject: (error: Error) => void }[] = [];
  const split = frameSplitter((frame) => {
    inFlight[0]!.onResponse(frame);
    inFlight.shift();
  });
  const received = Buffer.alloc(1 << 20);
  const callback = (bytes: number) => {
    try {
      split(received.subarray(0, bytes));
    } catch (error) {
      socket.destroy(error instanceof Error ? error : new Error(String(error)));
    }
    return true;
  };
  const options = { host, port, onread: { buffer: received, callback } };
  const socket = ca === undefined ? connect(options) : connectTls({ ...options, ca });
  let failure = new Error(`the broker at ${host}:${port} closed the connection`);
  socket.setNoDelay().setTimeout(RESPONSE_WITHIN_MS);
  socket.on('timeout', () => {
    if (inFlight.length > 0 || socket.connecting) socket.destroy(new Error(`the broker at ${host}:${port} is silent`));
  });
  socket.on('error', (error) => (failure = error));
  socket.on('close', () => inFlight.splice(0).forEach(({ reject }) => reject(failure)));
  await once(socket, ca === undefined ? 'connect' : 'secureConnect');

  /**
   * Sends a frame of `encodeRequest`, and resolves to what `read` returns for the response. The records in a response
   * are valid only during `read`.
   */
  const send = <Request extends Fields, Response extends Fields, Result>(
    api: Api<Request, Response>,
    frame: Buffer,
    read: (response: Message<Response>) => Result,
  ) =>
    new Promise<Result>((resolve, reject) => {
      if (socket.destroyed) return reject(failure);
      const onResponse = (response: Buffer) => resolve(read(api.decodeResponse(VERSIONS[api.name]!, response).body));
      inFlight.push({ onResponse, reject });
      socket.write(frame);
    });
  const call = <Request extends Fields, Response extends Fields>(
    api: Api<Request, Response>,
    body: MessageInput<Request>,
  ) => send(api, encodeRequest(api, body), (response) => response);
  return { send, call, close: () => socket.destroy() };
}
