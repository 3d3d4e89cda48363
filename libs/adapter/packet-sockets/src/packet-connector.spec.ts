import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import type { PacketConnection } from '@milena/platform';
import { createPacketConnector } from './packet-connector';

/** Returns the text as a length-prefixed packet. */
function framed(text: string): Buffer {
  const length = Buffer.alloc(4);
  length.writeInt32BE(text.length);
  return Buffer.concat([length, Buffer.from(text)]);
}

describe('a connection', () => {
  let server: Server;
  let port: number;
  let serve: (socket: Socket) => void;
  beforeEach(async () => {
    server = createServer((socket) => serve(socket.on('error', () => undefined)));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    port = (server.address() as AddressInfo).port;
  });
  afterEach(() => void server.close());

  /** Opens a connection and returns its events in order. Calls `act` on each event. */
  function recordEvents(act: (connection: PacketConnection, step: string) => void): Promise<readonly string[]> {
    const steps: string[] = [];
    return new Promise((resolve) => {
      const add = (step: string): void => {
        steps.push(step);
        act(connection, step);
      };
      const connection = createPacketConnector({ packetBytesMax: 20 }).connect(
        { host: '127.0.0.1', port },
        {
          onOpen: () => add('open'),
          onPacket: (packet) => add(packet.toString()),
          onClosed: (reason) => resolve([...steps, `closed: ${reason}`]),
        },
      );
    });
  }

  it('sends and receives packets, and delivers none after it is closed', async () => {
    const received: Buffer[] = [];
    serve = (socket) => {
      socket.on('data', (chunk: Buffer) => {
        received.push(chunk);
        if (Buffer.concat(received).length < 14) return;
        socket.write(framed('one').subarray(0, 5));
        socket.write(Buffer.concat([framed('one').subarray(5), framed('two'), framed('three')]));
      });
    };
    const reported = await recordEvents((connection, step) => {
      if (step === 'open') for (const text of ['abc', 'def']) connection.send(Buffer.from(text));
      if (step === 'two') connection.close();
    });
    expect(reported).toEqual(['open', 'one', 'two', 'closed: closed']);
    expect(Buffer.concat(received)).toEqual(Buffer.concat([framed('abc'), framed('def')]));
  });

  it('closes on a packet that exceeds the size limit', async () => {
    serve = (socket) => void socket.write(Buffer.concat([framed('short'), framed('x'.repeat(21))]));
    const reported = await recordEvents(() => undefined);
    expect(reported).toEqual(['open', 'short', 'closed: invalid packet length 21: the limit is 20 bytes']);
  });

  it('reports an invalid port instead of throwing', async () => {
    port = 70_000;
    expect(await recordEvents(() => undefined)).toEqual([expect.stringMatching(/^closed: .*70000/)]);
  });

  it('reports why it failed to connect', async () => {
    await new Promise((resolve) => server.close(resolve));
    expect(await recordEvents(() => undefined)).toEqual([`closed: connect ECONNREFUSED 127.0.0.1:${port}`]);
  });
});
