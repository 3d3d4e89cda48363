import { Socket } from 'node:net';
import { createVirtualTime } from '@milena/platform/testing';
import { noHandshake as succeeds, type Handshake } from './handshake';
import { paced } from './paced';

const from = (remoteAddress: string): Socket =>
  Object.defineProperty(new Socket(), 'remoteAddress', { value: remoteAddress });
const fails: Handshake = () => Promise.resolve(undefined);

describe('the handshakes of an address are paced', () => {
  it.each([
    ['quickly when they succeed', succeeds, { isLoginAhead: false, logsIn: false }, 4],
    ['quickly when logins follow', succeeds, { isLoginAhead: true, logsIn: true }, 4],
    ['slowly when none does', succeeds, { isLoginAhead: true, logsIn: false }, 100],
    ['slowly when they fail', fails, { isLoginAhead: false, logsIn: false }, 100],
  ])('%s, and those of others are not', async (_, handshake, { isLoginAhead, logsIn }, lastMs) => {
    const pauses: number[] = [];
    const shake = paced(handshake, { pause: (ms) => Promise.resolve(void pauses.push(ms)), nowMs: () => 0 });
    for (let count = 0; count < 100; count += 1) {
      const secured = await shake(from('10.0.0.1'), { isLoginAhead });
      if (logsIn) secured?.onLogin?.();
    }
    await shake(from('10.0.0.2'));
    expect([pauses[0], ...pauses.slice(-2)]).toEqual([4, lastMs, 4]);
  });
});

it('connections that were broken while they waited hold up nobody', async () => {
  const pauses: number[] = [];
  const shake = paced(fails, { pause: (ms) => Promise.resolve(void pauses.push(ms)), nowMs: () => 0 });
  await Promise.all(Array.from({ length: 100 }, () => shake(from('10.0.0.1').destroy())));
  expect(pauses).toEqual([]);
});

describe('connections that come from one address at once', () => {
  /** When each of them got its handshake; all are in line before any has an outcome. `logsIn` is asked of each. */
  async function come(length: number, logsIn: (index: number) => boolean = () => false) {
    const time = createVirtualTime();
    const nowMs = () => time.clock.monotonicMs();
    const pause = (ms: number) => new Promise<void>((resolve) => time.timers.after(ms, resolve));
    const shake = paced(succeeds, { pause, nowMs });
    const [beganMs, servedMs] = [nowMs(), [] as number[]];
    const sockets = Array.from({ length }, () => from('10.0.0.1'));
    const all = sockets.map(async (socket, index) => {
      const secured = await shake(socket, { isLoginAhead: true });
      if (secured !== undefined) servedMs.push(nowMs() - beganMs);
      if (logsIn(index)) secured?.onLogin?.();
    });
    await time.resolve(Promise.all(all));
    const lastPauseMs = servedMs.at(-1)! - servedMs.at(-2)!;
    return { served: servedMs.length, lastPauseMs, overMs: nowMs() - beganMs, sockets };
  }

  it('are further apart the more of them have not logged in yet', async () => {
    expect([(await come(10)).lastPauseMs, (await come(30)).lastPauseMs]).toEqual([4, 14]);
  });

  it('are all served, ten a second, while that is possible in time, though none logs in', async () => {
    expect(await come(75)).toMatchObject({ served: 75, lastPauseMs: 100 });
  });

  it('get a handshake a second when they are a flood, which is over six seconds after its end', async () => {
    const { overMs, sockets, ...flood } = await come(500);
    expect(flood).toEqual({ served: 35, lastPauseMs: 1_000 });
    expect(overMs).toBeLessThan(6_000);
    expect(sockets.filter(({ destroyed }) => destroyed)).toHaveLength(465);
  });

  it('are no flood while they log in', async () => {
    expect(await come(500, () => true)).toMatchObject({ served: 500, lastPauseMs: 4 });
    expect(await come(500, (index) => index >= 30)).toMatchObject({ lastPauseMs: 100 });
  });
});
