// What strangers at a secured port cost a client that has logged in, and the broker's memory.
import { connect } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { connect as connectSecurely, createSecureContext } from 'node:tls';
import { footprint } from '../conformance/footprint.mjs';
import { unmet } from '../conformance/prerequisites.mjs';
import { startSecuredNode } from '../conformance/secured/secured-node.mjs';
import { makeSecurityFolder } from '../conformance/secured/security-folder.mjs';
import { produce } from './compare/loads.mjs';
import { Peer } from './compare/peers.mjs';

export const title = 'acknowledgements over TLS while strangers try passwords, stall and lie';

const [rate, seconds] = [500, 8];
const sized = (text) => `\0\0\0${String.fromCharCode(text.length)}${text}`;
/** Version 1, without a client id. */
const request = (key, body) => sized(`\0${String.fromCharCode(key)}\0\x01\0\0\0\0\0\0${body}`);
const wrongLogin = request(17, '\0\x05PLAIN') + request(36, sized('\0admin\0wrong'));
const secureContext = createSecureContext();
const securely = (address) => connectSecurely({ ...address, secureContext, rejectUnauthorized: false });

/** How many at once, how they connect, and what they say. */
const attacks = {
  nobody: [0],
  'silent connections': [450, connect, ''],
  'handshakes that stall': [450, connect, '\x16\x03\x01\x3f\x00\x01'],
  'wrong passwords': [450, securely, wrongLogin],
  'lengths that lie': [450, securely, '\x05\0\0\0'],
};

/** Whoever is thrown out comes again; gives what ends it and tells how many there were. */
function begin([atOnce, open, text], port) {
  const sockets = new Set();
  let count = 0;
  const come = () => {
    const socket = open({ host: '127.0.0.1', port, localAddress: '127.0.0.2' });
    sockets.add(socket.on('error', () => {}).on('close', () => sockets.delete(socket) && come()));
    socket.resume().write(text, 'latin1');
    count += 1;
  };
  while (count < atOnce) come();
  return () => {
    for (const socket of sockets) sockets.delete(socket.destroy());
    return count;
  };
}

export async function run(print) {
  const missing = await unmet(['recordClient']);
  if (missing !== undefined) return print(`skipped: ${missing}`);
  const folder = await makeSecurityFolder();
  const node = await startSecuredNode(folder);
  try {
    const clientKeys = Object.entries(folder.admin).map((each) => each.join('='));
    const peer = new Peer('Milena', { bootstrap: node.at.CLIENTS, pids: [node.pid], clientKeys });
    await produce(peer, 'steady', { count: 20_000, set: ['batch.num.messages=1'] });
    for (const [name, attack] of Object.entries(attacks)) {
      const measured = produce(peer, 'steady', {
        count: seconds * rate,
        set: ['linger.ms=0', 'socket.nagle.disable=true', `rate=${rate}`],
      });
      await delay(300);
      const end = begin(attack, Number(node.at.CLIENTS.split(':')[1]));
      const { p50, p99 } = await measured.finally(end);
      print(
        `${name}: ${end()} connections, p50 ${p50 / 1e3} ms, p99 ${p99 / 1e3} ms, ${Math.round(footprint(node.pid).rssMib)} MiB`,
      );
    }
  } finally {
    await node.stop();
    folder.remove();
  }
}
