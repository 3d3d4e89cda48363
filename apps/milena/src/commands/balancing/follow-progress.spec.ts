import { Code, ConnectError } from '@connectrpc/connect';
import { followProgress } from './follow-progress';

const outage = new ConnectError('no active controller', Code.Unavailable);

/** Follows a script of shares and errors, whose last entry repeats. Each poll takes 2 s. */
function follow(script: readonly (number | Error)[], isTTY = false) {
  let output = '';
  let polls = 0;
  const stream = { isTTY, columns: 80, write: (text: string) => (output += text) };
  const poll = () => {
    const share = script[Math.min(polls++, script.length - 1)]!;
    if (share instanceof Error) return Promise.reject(share);
    return Promise.resolve({ value: share, share, isOver: share === 1, text: `${share * 4}/4` });
  };
  return followProgress(poll, { stream, nowMs: () => polls * 2_000, sleep: () => Promise.resolve() }).then(
    () => output,
  );
}

describe('followProgress', () => {
  it('prints each change once, and continues through an outage', async () => {
    expect(await follow([0.5, 0.5, outage, outage, 1])).toBe(
      ' 50% 2/4\n 50% waiting for the cluster: no active controller\n100% 4/4\n',
    );
  });

  it('overwrites one line on a terminal', async () => {
    expect(await follow([0.5, 1], true)).toBe(
      '\r\x1b[K[##########----------]  50% 2/4\r\x1b[K[####################] 100% 4/4\n',
    );
  });

  it('gives up if the outage lasts', () => expect(follow([0.5, outage])).rejects.toBe(outage));

  it('does not retry other errors', () => {
    const denied = new ConnectError('denied', Code.PermissionDenied);
    return expect(follow([denied, 1])).rejects.toBe(denied);
  });
});
