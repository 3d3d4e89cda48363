import { runAtOnce } from '@milena/model';
import { encodeReply, type Reply } from '../protocol/reply';
import { encodeSettledReply } from './settled-reply';

function multiReply(zxid: number): Reply {
  const times = { ctimeMs: 1, mtimeMs: 2 };
  const counts = { version: 3, cversion: 0, aversion: 0, dataLength: 0, numChildren: 0 };
  const stat = { czxid: zxid, mzxid: zxid, pzxid: zxid, ephemeralOwner: 0n, ...times, ...counts };
  return { kind: 'results', results: Array.from({ length: 5_000 }, () => ({ step: 'setData', stat })) };
}

it('encodes the reply to a large multi in several steps, with the final zxids', () => {
  const encode = () => encodeSettledReply({ xid: 1, zxid: -1, reply: multiReply(-1) }, (zxid) => 40 - zxid);
  expect([...encode()].length).toBeGreaterThan(3);
  expect(runAtOnce(encode()).equals(encodeReply({ xid: 1, zxid: 41 }, multiReply(41)))).toBe(true);
});
