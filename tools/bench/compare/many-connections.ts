// Measures what thousands of connections, hundreds of them slow readers of large fetches, cost the broker and other
// clients.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { consume, partitions, produceLoad, withTopic } from './loads.ts';
import type { Peer } from './peers.ts';

const connections = 2_000;
const slow = { readers: 200, bytesASecond: 10_000 };
const count = 300_000;

type Field = number | [number] | bigint | string | Buffer;

/** Encodes a size-prefixed request: numbers as int32, `[n]` as int16, bigints as int64, buffers unchanged. */
function request(key: number, version: number, ...fields: Field[]) {
  const fixed = (bytes: number, write: (field: Buffer) => unknown) => {
    const field = Buffer.alloc(bytes);
    write(field);
    return field;
  };
  const bytesOf = (value: Field): Buffer => {
    if (typeof value === 'string') return Buffer.concat([bytesOf([value.length]), Buffer.from(value)]);
    if (typeof value === 'bigint') return fixed(8, (field) => field.writeBigInt64BE(value));
    if (Array.isArray(value)) return fixed(2, (field) => field.writeInt16BE(value[0]));
    return typeof value === 'number' ? fixed(4, (field) => field.writeInt32BE(value)) : value;
  };
  const header: Field[] = [[key], [version], 1, 'crowd'];
  const body = Buffer.concat([...header, ...fields].map(bytesOf));
  return Buffer.concat([bytesOf(body.length), body]);
}

const apiVersions = request(18, 0);
/** Fetch, version 4, for 50 MiB. */
const fetchAll = (topic: string) => {
  const positions = Array.from({ length: partitions }, (_, partition) => [partition, 0n, 2 ** 24]).flat();
  return request(1, 4, -1, 500, 1, 50 * 2 ** 20, Buffer.of(0), 1, topic, partitions, ...positions);
};

async function gather(peer: Peer, topic: string, sockets: Socket[]) {
  const [host, port] = peer.bootstrap.split(':');
  for (let index = 0; index < connections; index += 1) {
    const socket = connect({ host: host!, port: Number(port), localAddress: `127.0.0.${2 + (index % 10)}` });
    sockets.push(socket.on('error', () => undefined));
    socket.write(index < slow.readers ? fetchAll(topic) : apiVersions);
    await once(socket, 'readable');
  }
}

export const crowded = (peer: Peer) =>
  withTopic(peer, {}, async (topic) => {
    const load = async () => [await produceLoad(peer, topic, { count }), await consume(peer, topic, count)] as const;
    const alone = await load();
    const sockets: Socket[] = [];
    const sip = setInterval(
      () => sockets.slice(0, slow.readers).forEach((each) => each.read(slow.bytesASecond / 10)),
      100,
    );
    try {
      await gather(peer, topic, sockets);
      const beside = await load();
      if (sockets.some(({ destroyed }) => destroyed)) throw new Error(`${peer.name} has closed connections`);
      return {
        '2,000 connections: produce slowdown': beside[0].seconds / alone[0].seconds,
        '2,000 connections: consume slowdown': beside[1].seconds / alone[1].seconds,
        '2,000 connections: memory, MiB': peer.memoryMib,
      };
    } finally {
      clearInterval(sip);
      for (const socket of sockets) socket.destroy();
    }
  });
