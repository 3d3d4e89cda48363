import { connectToBroker } from '../secured/connect-to-broker.ts';

/** A connection that sends one request at a time, encoded with Milena's own schemas in the newest version of the API. */
export async function kafkaConnection(address: string, connectTo = connectToBroker) {
  const socket = await connectTo(address);
  const chunks = socket[Symbol.asyncIterator]();
  /** Resolves to the response frame, or to undefined if the server closes the connection. */
  async function exchange(request) {
    const size = Buffer.alloc(4);
    size.writeInt32BE(request.length);
    socket.write(Buffer.concat([size, request]));
    const received = [];
    for (let bytes = 0, expected = Infinity; bytes < expected;) {
      const { done, value } = await chunks.next().catch(() => ({ done: true, value: undefined }));
      if (done) return undefined;
      received.push(value);
      bytes += value.length;
      if (expected === Infinity && bytes >= 4) expected = 4 + Buffer.concat(received).readInt32BE();
    }
    return Buffer.concat(received).subarray(4);
  }
  async function call(api, body) {
    const frame = await exchange(encodeRequest(api, body));
    if (frame === undefined) throw new Error(`${api.name} closed the connection`);
    return api.decodeResponse(api.versions.max, frame).body;
  }
  return { exchange, call, close: () => socket.destroy() };
}

/** A request without its size prefix. */
export const encodeRequest = (api, body, apiVersion = api.versions.max) =>
  api.encodeRequest({ apiVersion, correlationId: 1, clientId: 'request-costs' }, body);
