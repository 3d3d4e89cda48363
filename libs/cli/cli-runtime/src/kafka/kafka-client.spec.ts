import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { apiVersions, joinFrame, metadata, readRequestHeader } from '@milena/kafka-protocol';
import { ByteReader } from '@milena/bytes';
import { withCluster } from './cluster-client';

const HOST = '127.0.0.1';

function sized(frame: Buffer): Buffer {
  const size = Buffer.alloc(4);
  size.writeInt32BE(frame.length);
  return Buffer.concat([size, frame]);
}

/** A fake broker that supports Metadata up to version 9. `reply` decides how each response is sent. */
async function fakeBroker(
  reply: (socket: Socket, response: Buffer) => void,
): Promise<{ server: Server; address: string }> {
  const server = createServer((socket) => {
    socket.on('data', (chunk: Buffer) => {
      const reader = new ByteReader(chunk.subarray(4));
      const { apiKey, apiVersion, correlationId } = readRequestHeader(reader);
      if (apiKey === apiVersions.key) {
        const body = { errorCode: 0, apiKeys: [{ apiKey: metadata.key, minVersion: 0, maxVersion: 9 }] };
        socket.write(sized(joinFrame(apiVersions.encodeResponse(0, correlationId, body))));
      } else {
        const body = { brokers: [{ nodeId: 1, host: HOST, port: 9092 }], clusterId: `v${apiVersion}`, topics: [] };
        reply(socket, sized(joinFrame(metadata.encodeResponse(apiVersion, correlationId, body))));
      }
    });
  });
  await new Promise<void>((resolve) => server.listen(0, HOST, resolve));
  return { server, address: `${HOST}:${(server.address() as AddressInfo).port}` };
}

describe("the CLI's Kafka client", () => {
  let server: Server | undefined;
  afterEach(() => server?.close());

  function send(bootstrapServer: string, timeoutMs: number): Promise<string | null> {
    return withCluster(
      { bootstrapServer },
      async ({ any }) => (await any.request(metadata, { topics: null }, { timeoutMs })).clusterId,
    );
  }

  it('uses the highest common API version, and reassembles a response that arrives in pieces', async () => {
    const broker = await fakeBroker((socket, response) => {
      socket.write(response.subarray(0, 6), () => socket.write(response.subarray(6)));
    });
    server = broker.server;
    expect(await send(broker.address, 1_000)).toBe('v9');
  });

  it('returns the responses to concurrent requests in order', async () => {
    const broker = await fakeBroker((socket, response) => void socket.write(response));
    server = broker.server;
    await withCluster({ bootstrapServer: broker.address }, async ({ any }) => {
      const send = () => any.request(metadata, { topics: null }).then(({ clusterId }) => clusterId);
      expect(await Promise.all([send(), send(), send()])).toEqual(['v9', 'v9', 'v9']);
    });
  });

  it('tries the next bootstrap server when a connection is refused', async () => {
    const broker = await fakeBroker((socket, response) => void socket.write(response));
    server = broker.server;
    expect(await send(`${HOST}:1,${broker.address}`, 1_000)).toBe('v9');
  });

  it('times out when a broker does not respond', async () => {
    const broker = await fakeBroker(() => undefined);
    server = broker.server;
    const message = `broker ${broker.address}: no response within 50 ms`;
    await expect(send(broker.address, 50)).rejects.toMatchObject({ exitCode: 124, message });
  });

  it('names the broker that closes the connection or cannot be reached', async () => {
    const broker = await fakeBroker((socket) => void socket.destroy());
    server = broker.server;
    await expect(send(broker.address, 1_000)).rejects.toThrow(`broker ${broker.address}: closed the connection`);
    await expect(send(`${HOST}:1`, 1_000)).rejects.toThrow(`cannot connect to broker ${HOST}:1: connect ECONNREFUSED`);
    await expect(send('nonsense', 1_000)).rejects.toThrow('--bootstrap-server nonsense: must be host:port,...');
  });
});
