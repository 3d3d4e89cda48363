import { int } from '../../../clients/zookeeper/fields.ts';
import type { RecordingZookeeperClient } from '../recording-zookeeper-client.ts';

const bytes = (hex: string) => Buffer.from(hex.replaceAll(' ', ''), 'hex');
const header = '00000001';

/** Malformed packets after the handshake, each sent in its own session. */
const packets = {
  empty: '',
  'half a header': header,
  'an unknown operation': `${header} 00000063`,
  'an operation below 0': `${header} fffffff0`,
  'an error as operation': `${header} ffffffff`,
  'a ping with another xid': `${header} 0000000b`,
  'exists without a path': `${header} 00000003`,
  'exists, cut in its path': `${header} 00000003 00000005 2f61`,
  'exists without a flag': `${header} 00000003 00000001 2f`,
  'exists with a flag of 2': `${header} 00000003 00000002 2f78 02`,
  'exists and more': `${header} 00000003 00000002 2f78 00 abcdef`,
  'exists, a path of length -2': `${header} 00000003 fffffffe 00`,
  'exists, a path of 2 GiB': `${header} 00000003 7fffffff 2f 00`,
  'exists, a path that is no UTF-8': `${header} 00000003 00000003 2fc328 00`,
  'create without anything': `${header} 00000001`,
  'create, a list of length -2': `${header} 00000001 00000002 2f7a 00000000 fffffffe 00000000`,
  'create, a list longer than the packet': `${header} 00000001 00000002 2f7a 00000000 7fffffff 00000000`,
  'a multi without an end': `${header} 0000000e`,
  'a multi of an unknown operation': `${header} 0000000e 00000063 00 ffffffff`,
  'setWatches without anything': 'fffffff8 00000065',
  'auth without anything': 'fffffffc 00000064',
  'sasl without anything': `${header} 00000066`,
};

/** First bytes of a connection. */
const beginnings = {
  'a length of 0': '00000000',
  'a length of -1': 'ffffffff',
  'a length of 2 GiB': '7fffffff',
  'a length above the limit': '00100000',
  'half a handshake': '0000000a 00000000 00000000 0000',
  'bytes of TLS': '16030100 c8010000 c40303',
};

export async function sendRequests(server: RecordingZookeeperClient) {
  const a = await server.session('a');
  const responded = [];
  for (const [what, hex] of Object.entries(packets)) {
    const session = await server.session(what);
    const { closed } = await session.packet('sent', bytes(hex));
    if (!closed) responded.push(session);
  }
  // A server that waits for more bytes does not respond. Sending all at once avoids one timeout each.
  const begun = Object.entries(beginnings).map(([what, hex]) => server.connection(what).bytes('begins', bytes(hex)));
  const sizes = [0xfffff, 0x100000, 0x200000].map(async (size) => {
    const session = await server.session(`${size} bytes`);
    await session.bytes('their length only', int.write(size));
  });
  await Promise.all([...begun, ...sizes]);
  // After an unknown opcode, ZooKeeper responds and then closes the connection, and it may serve another request in
  // between. The timeouts above have given it the time to close, so these requests show which connections stay open.
  for (const session of responded) await session.request('exists', '~');
  await a.request('setData', '~', { data: Buffer.alloc(1_100_000) });
}
