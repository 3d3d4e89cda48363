// The attacks, each as the command line of a process that prints its number of attempts on SIGTERM.
import { join } from 'node:path';

/** The credentials of the hostile user, and a topic to which it may write. */
export interface HostileLogin {
  address: string;
  ca: string;
  mechanism: string;
  user: string;
  password: string;
  topic: string;
}

export interface Attack {
  argv: (login: HostileLogin) => string[];
  requestPercentage?: number;
}

const sized = (text: string) => `\0\0\0${String.fromCharCode(text.length)}${text}`;
/** Encodes a version 1 request without a client ID. */
const request = (key: number, body: string) => sized(`\0${String.fromCharCode(key)}\0\x01\0\0\0\0\0\0${body}`);
const wrongLogin = request(17, '\0\x05PLAIN') + request(36, sized('\0admin\0wrong'));

const crowd = (how: string, words: string, { atOnce = 0, perSecond = 0 }): Attack => ({
  argv: ({ address }) => [
    ...['python3', join(import.meta.dirname, 'connection-flood.py'), address.split(':')[1]!, how],
    ...[Buffer.from(words, 'latin1').toString('hex'), `${atOnce}`, `${perSecond}`],
  ],
});
const bomber = (...args: string[]): Attack => ({
  argv: (login) => [
    process.execPath,
    join(import.meta.dirname, 'decompression-bombs.ts'),
    JSON.stringify(login),
    ...args,
  ],
});

/** The attacks by name. `argv` receives a user's credentials; `requestPercentage` is that user's quota. */
export const attacks: Record<string, Attack> = {
  none: crowd('plainly', '', {}),
  'silent connections': crowd('plainly', '', { atOnce: 450 }),
  'handshakes that stall': crowd('plainly', '\x16\x03\x01\x3f\x00\x01', { atOnce: 450 }),
  '20 that try passwords': crowd('securely', wrongLogin, { atOnce: 20 }),
  'wrong passwords': crowd('securely', wrongLogin, { atOnce: 450 }),
  'wrong passwords, 5,000 a second': crowd('securely', wrongLogin, { perSecond: 5_000 }),
  'lengths that lie': crowd('securely', '\x05\0\0\0', { atOnce: 450 }),
  'a decompression bomb of a user each second': bomber('1000'),
  'decompression bombs without a pause': bomber('1'),
  'bombs by new connections': bomber('1', 'reconnect'),
  'bombs by new connections, with a quota': { ...bomber('1', 'reconnect'), requestPercentage: 1 },
};
