import { createVirtualTime } from '@milena/platform/testing';
import type { ClientConnection } from '../client-connection';
import { DisconnectedMembers } from './disconnected-members';

function fixture(timeoutMs = 500) {
  const time = createVirtualTime();
  const members = new DisconnectedMembers(time.timers, timeoutMs);
  const left: string[] = [];
  const connect = () => {
    const closing = new AbortController();
    const connection = { closed: closing.signal } as ClientConnection;
    return {
      join: (memberId: string) =>
        members.joined({ groupId: 'g', memberId }, connection, async () => left.push(memberId)),
      beat: (memberId: string) => members.recordActivity({ groupId: 'g', memberId }, connection),
      close: () => closing.abort(),
    };
  };
  return { time, left, first: connect(), second: connect() };
}

describe('members whose connection has closed', () => {
  it.each([
    [500, ['a']],
    [-1, []],
  ])(
    'with a timeout of %i: %j are removed, but not static members or those that reconnected',
    async (timeoutMs, gone) => {
      const { time, left, first, second } = fixture(timeoutMs);
      first.join('a');
      first.join('b');
      first.beat('static');
      first.close();
      await time.advance(499);
      second.beat('b');
      expect(left).toEqual([]);
      await time.advance(60_000);
      expect(left).toEqual(gone);
    },
  );

  it('are also removed if it closed during the join, and only a bounded number is tracked', async () => {
    const { time, left, first } = fixture();
    first.close();
    for (let count = 0; count < 10_000; count += 1) first.join(`${count}`);
    await time.advance(500);
    expect([left.length, left.at(-1)]).toEqual([100, '9999']);
  });
});
