import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import type { PacketConnection, PacketConnector } from '@milena/platform';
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

  describe('with a limit on all connections', () => {
    const LIMITED = 'the responses on all connections exceed 40 bytes';
    const PACKET = framed('x'.repeat(20));
    const connector = () => createPacketConnector({ packetBytesMax: 20, totalBytesMax: 40 });

    /** Opens a connection to a server that sends `bytes`. Resolves at its first packet or its end, with its events. */
    function receive(from: PacketConnector, bytes: Buffer) {
      const events: string[] = [];
      return new Promise<{ events: string[]; peer: Socket; closed: Promise<unknown> }>((resolve) => {
        let peer: Socket;
        serve = (socket) => void (peer = socket.unref()).write(bytes);
        const closed: Promise<unknown> = new Promise((onClosed) => {
          const add = (event: string) => (events.push(event), resolve({ events, peer, closed }));
          const handlers = {
            onOpen() {},
            onPacket: () => add('packet'),
            onClosed: (why: string) => onClosed(add(why)),
          };
          from.connect({ host: '127.0.0.1', port }, handlers);
        });
      });
    }

    it('is closed if its packet does not fit beside those in progress, which complete', async () => {
      const shared = connector();
      const begun = Buffer.concat([framed(''), PACKET.subarray(0, 5)]);
      const all = [await receive(shared, begun), await receive(shared, begun), await receive(shared, begun)];
      for (const { peer } of all) peer.end(PACKET.subarray(5));
      await Promise.all(all.map(({ closed }) => closed));
      const completed = ['packet', 'packet', 'closed'];
      expect(all.map(({ events }) => events)).toEqual([completed, completed, ['packet', LIMITED]]);
    });

    it('is closed if its last packet is in the way of a new one, and frees its share when it ends', async () => {
      const shared = connector();
      for (let round = 0; round < 2; round++) {
        const all = [await receive(shared, framed('x')), await receive(shared, PACKET), await receive(shared, PACKET)];
        for (const { peer } of all) peer.end();
        await Promise.all(all.map(({ closed }) => closed));
        expect(all.map(({ events }) => events.at(-1))).toEqual(['closed', LIMITED, 'closed']);
      }
    });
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
