import fc from 'fast-check';
import { MalformedInput } from '@milena/bytes';
import { encodeConnectResponse } from '../protocol/handshake';
import { encodeReply, type Reply } from '../protocol/reply';
import { callTo } from './call-to';
import { ClientSession } from './client-session';
import type { ZookeeperCall } from './zookeeper-call';

const stat = {
  czxid: 1,
  mzxid: 1,
  pzxid: 1,
  ctimeMs: 0,
  mtimeMs: 0,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: 0n,
  dataLength: 1,
  numChildren: 0,
};
const calls: readonly ZookeeperCall<unknown>[] = [
  callTo.getData('/a', { watch: true }),
  callTo.getChildren('/a'),
  callTo.exists('/a'),
  callTo.create('/a'),
  callTo.multi([callTo.check('/a'), callTo.setData('/a', undefined)]),
];
const replies: readonly Reply[] = [
  { kind: 'data', data: Buffer.from('x'), stat },
  { kind: 'children', children: ['b', 'c'], stat },
  { kind: 'stat', stat },
  { kind: 'created', path: '/a', stat },
  { kind: 'results', results: [{ step: 'check' }, { step: 'setData', stat }] },
];

/** A position in a reply and the byte to write there. A position past the end truncates the reply instead. */
const corruption = fc.tuple(fc.nat({ max: 120 }), fc.nat({ max: 255 }));

function corrupted(packet: Buffer, [at, byte]: readonly [number, number]): Buffer {
  if (at >= packet.length) return packet.subarray(0, byte % packet.length);
  const copy = Buffer.from(packet);
  copy[at] = byte;
  return copy;
}

describe('corrupt responses', () => {
  it('are rejected as malformed or parsed as a different response, and the caller is called back once', () => {
    fc.assert(
      fc.property(fc.array(corruption, { minLength: 1, maxLength: 5 }), (corruptions) => {
        const responses = calls.map(() => 0);
        const session = new ClientSession({
          chroot: '',
          credentials: [],
          timeoutMs: 6_000,
          connectionTimeoutMs: 6_000,
          inFlightMax: 10,
          requestsMax: 10,
          requestBytesMax: 1_000,
          onWatchEvent: () => undefined,
          onEnded: () => undefined,
        });
        session.connected(() => undefined);
        session.receive(encodeConnectResponse({ timeoutMs: 6_000, sessionId: 1n, password: Buffer.alloc(16) }));
        for (const [index, call] of calls.entries()) session.submit(call, () => (responses[index]! += 1));
        try {
          for (const [index, reply] of replies.entries()) {
            const packet = encodeReply({ xid: index + 1, zxid: 5 }, reply);
            session.receive(corrupted(packet, corruptions[index] ?? [0, 0]));
          }
        } catch (error) {
          if (!(error instanceof MalformedInput)) throw error;
        }
        session.end();
        expect(responses).toEqual([1, 1, 1, 1, 1]);
      }),
      { numRuns: 3_000, seed: 1 },
    );
  });
});
