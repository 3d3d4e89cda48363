import { connect, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { ConnectionAdmission, DEFAULT_ADMISSION_LIMITS } from '@milena/connection-admission';
import { noMeter, silentLogger } from '@milena/platform';
import type { ClientSocket, ListenerLimits, PacketHandler } from '../src/index';
import { ZookeeperListener } from '../src/zookeeper-listener';

const HOST = '127.0.0.1';

/** Echoes every packet. `wait` blocks until released, `bye` closes, `flood` responds with a megabyte. */
class EchoHandler {
  readonly sockets: ClientSocket[] = [];
  readonly releases: (() => void)[] = [];
  readonly exceeded: string[] = [];
  closed = 0;

  accept(socket: ClientSocket): PacketHandler {
    this.sockets.push(socket);
    return {
      receive: (packet) => {
        const text = packet.toString();
        if (text === 'bye') {
          socket.send(Buffer.from('bye'));
          socket.close();
        } else if (text === 'wait') {
          return new Promise<void>((resolve) => this.releases.push(resolve)).then(() => socket.send(Buffer.from(text)));
        } else socket.send(text === 'flood' ? Buffer.alloc(1024 * 1024) : Buffer.from(packet));
        return undefined;
      },
      closed: () => (this.closed += 1),
    };
  }

  limitExceeded = (limit: string): void => void this.exceeded.push(limit);
  runFourLetterWord = (word: string): string => `response to ${word}`;
  parseFourLetterWord = (first: Buffer): string | undefined =>
    ['ruok', 'stat'].find((word) => first.toString('latin1', 0, 4) === word);
}

async function until(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + 5_000;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error('did not come true');
    await delay(5);
  }
}

function framed(...texts: string[]): Buffer {
  return Buffer.concat(
    texts.flatMap((text) => {
      const prefix = Buffer.alloc(4);
      prefix.writeInt32BE(text.length);
      return [prefix, Buffer.from(text)];
    }),
  );
}

describe('a zookeeper listener', () => {
  let handler: EchoHandler;
  let listener: ZookeeperListener;
  const clients: Socket[] = [];

  beforeEach(() => (handler = new EchoHandler()));
  afterEach(async () => {
    for (const client of clients.splice(0)) client.destroy();
    await listener.stop();
  });

  async function open(
    limits: Partial<ListenerLimits> = {},
    { perIpMax = 60, requiresSasl = false } = {},
  ): Promise<() => Socket & { received: Buffer; isEnded: boolean }> {
    const outputs = { logger: silentLogger, meter: noMeter };
    const counts = { ...DEFAULT_ADMISSION_LIMITS, connectionsPerIpMax: () => perIpMax };
    const admission = new ConnectionAdmission({
      listener: 'ZOOKEEPER',
      limits: counts,
      ...outputs,
      ipThrottleMs: () => 0,
    });
    listener = new ZookeeperListener({
      host: HOST,
      port: 0,
      handler,
      limits,
      admission,
      requiresSasl,
      ...outputs,
      handshake: undefined,
    });
    const { port } = await listener.start();
    return () => {
      const socket = Object.assign(connect({ host: HOST, port, allowHalfOpen: true }), {
        received: Buffer.alloc(0),
        isEnded: false,
      });
      for (const name of ['end', 'close']) socket.on(name, () => (socket.isEnded = true));
      socket.on('data', (chunk: Buffer) => (socket.received = Buffer.concat([socket.received, chunk])));
      socket.on('error', () => undefined);
      clients.push(socket);
      return socket;
    };
  }

  it('responds to a four-letter word and closes, even if more bytes follow', async () => {
    const dial = await open();
    const plain = dial();
    const echo = dial();
    const slow = dial();
    plain.write('ruok');
    echo.write('stat\n');
    slow.write('ru');
    await delay(20);
    slow.write('ok');
    await until(() => [plain, echo, slow].every(({ isEnded }) => isEnded));
    expect([plain, echo, slow].map(({ received }) => received.toString())).toEqual([
      'response to ruok',
      'response to stat',
      'response to ruok',
    ]);
  });

  it('responds in order for any chunking, and waits for a pending request', async () => {
    const dial = await open();
    const client = dial();
    const texts = Array.from({ length: 500 }, (_, index) => `packet ${index}`);
    texts.splice(3, 0, 'wait');
    const stream = framed(...texts);
    client.write(stream.subarray(0, 7));
    client.write(stream.subarray(7));
    await until(() => handler.releases.length === 1);
    expect(client.received.length).toBeLessThan(100);
    handler.releases[0]?.();
    await until(() => client.received.length === stream.length);
    expect(client.received.equals(stream)).toBe(true);
  });

  it('flushes responses before it closes', async () => {
    const client = (await open({ lingerMs: 100 }))();
    client.write(framed('one', 'bye', 'never'));
    await until(() => client.isEnded);
    expect(client.received).toEqual(framed('one', 'bye'));
    await until(() => handler.closed === 1);
  });

  it('closes a connection on an oversized length prefix, before the body is sent', async () => {
    const client = (await open({ packetBytesMax: 1_000 }))();
    client.write(Buffer.from('00000401', 'hex'));
    await until(() => client.isEnded);
    expect([client.received.length, handler.exceeded]).toEqual([0, []]);
  });

  it('reports an oversized packet that follows a valid one', async () => {
    const client = (await open({ packetBytesMax: 1_000 }))();
    client.write(Buffer.concat([framed('hello'), Buffer.from('00000401', 'hex')]));
    await until(() => client.isEnded);
    expect(handler.exceeded).toEqual(['packetSize']);
  });

  it('stops reading from a client that reads no responses, and eventually disconnects it', async () => {
    const dial = await open({ backlogBytesMax: 1024 * 1024, stallTimeoutMs: 300 });
    const greedy = dial();
    const modest = dial();
    greedy.pause();
    greedy.write(framed(...Array.from({ length: 200 }, () => 'flood')));
    await until(() => handler.sockets.length >= 1);
    modest.write(framed('hello'));
    await until(() => modest.received.length > 0);
    await until(() => handler.closed === 1);
    modest.write(framed('still here'));
    await until(() => modest.received.length === framed('hello', 'still here').length);
  });

  it('disconnects a client that does not read unsolicited packets', async () => {
    const client = (await open({ unsentBytesMax: 8 * 1024 * 1024 }))();
    client.pause();
    client.write(framed('hello'));
    await until(() => handler.sockets.length === 1);
    for (let count = 0; count < 64; count += 1) handler.sockets[0]?.send(Buffer.alloc(1024 * 1024));
    await until(() => handler.closed === 1);
  });

  it('limits connections per IP, and releases the slot of a closed connection', async () => {
    const dial = await open({}, { perIpMax: 2 });
    const first = dial();
    const second = dial();
    for (const client of [first, second]) client.write(framed('a'));
    await until(() => handler.sockets.length === 2);
    const third = dial();
    await until(() => third.isEnded);
    expect(handler.exceeded).toEqual(['connectionsPerIp']);
    first.end();
    await until(() => handler.closed === 1);
    const fourth = dial();
    fourth.write(framed('b'));
    await until(() => fourth.received.length > 0);
  });

  it('evicts a client that has not completed SASL, where SASL is required', async () => {
    const dial = await open({}, { perIpMax: 2, requiresSasl: true });
    const served = async () => {
      const client = dial();
      client.write(framed('a'));
      await until(() => client.received.length > 0);
      return client;
    };
    const first = await served();
    const second = await served();
    handler.sockets[0]!.authenticate();
    await served();
    await until(() => second.isEnded);
    expect(first.isEnded).toBe(false);
  });

  it('closes connections that send nothing or never complete a packet', async () => {
    const dial = await open({ firstBytesTimeoutMs: 100, packetTimeoutMs: 100 });
    const mute = dial();
    const slow = dial();
    slow.write(Buffer.concat([framed('whole'), Buffer.from('0000ffff00', 'hex')]));
    await until(() => mute.isEnded && slow.isEnded);
    expect(slow.received).toEqual(framed('whole'));
  });

  it('survives arbitrary input', async () => {
    const dial = await open({ packetBytesMax: 1_000 });
    for (let seed = 0; seed < 200; seed += 1) {
      const client = dial();
      client.end(Buffer.from(Array.from({ length: seed % 50 }, (_, index) => (seed * 31 + index * 17) % 256)));
    }
    const good = dial();
    good.write(framed('hello'));
    await until(() => good.received.length > 0);
  });
});
