// A connection to a broker that pipelines requests and allocates no memory for responses, so the client stays cheap.
import { once } from 'node:events';
import { connect } from 'node:net';
import { connect as connectTls } from 'node:tls';

const RESPONSE_WITHIN_MS = 60_000;
const SIZE_BYTES = 4;
/** Fixed, so that the requests stay the same when Milena learns a newer version. */
const VERSIONS = {
  Produce: 13,
  Fetch: 17,
  ListOffsets: 7,
  Metadata: 12,
  CreateTopics: 7,
  DeleteTopics: 5,
  InitProducerId: 4,
};

/** Encodes a request with its size prefix. */
export function encodeRequest(api, body) {
  const request = api.encodeRequest({ apiVersion: VERSIONS[api.name], correlationId: 0, clientId: 'bench' }, body);
  const frame = Buffer.concat([Buffer.alloc(SIZE_BYTES), request]);
  frame.writeInt32BE(request.length);
  return frame;
}

/** Returns a function that takes the chunks of a stream, and calls `onFrame` with a temporary view of each frame. */
function frameSplitter(onFrame) {
  let buffer = Buffer.alloc(0);
  let end = 0;
  return (chunk) => {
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

/**
 * Connects to a broker, with TLS if `ca` is given. Any failure closes the connection and rejects all its requests.
 */
export async function openConnection({ host, port, ca }: { host: string; port: number; ca?: Buffer }) {
  const inFlight = [];
  const split = frameSplitter((frame) => {
    const { api, read, resolve } = inFlight[0];
    resolve(read(api.decodeResponse(VERSIONS[api.name], frame).body));
    inFlight.shift();
  });
  const callback = (bytes, buffer) => {
    try {
      split(buffer.subarray(0, bytes));
    } catch (error) {
      socket.destroy(error);
    }
    return true;
  };
  const options = { host, port, onread: { buffer: Buffer.alloc(1 << 20), callback } };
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
  const send = (api, frame: Buffer, read = (response) => response): Promise<any> =>
    new Promise((resolve, reject) => {
      if (socket.destroyed) return reject(failure);
      inFlight.push({ api, read, resolve, reject });
      socket.write(frame);
    });
  return { send, call: (api, body) => send(api, encodeRequest(api, body)), close: () => socket.destroy() };
}
