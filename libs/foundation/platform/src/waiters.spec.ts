import { createVirtualTime } from './testing';
import { Waiters } from './waiters';

function setUp(...keys: string[]) {
  const time = createVirtualTime();
  const waiters = new Waiters<string>();
  const ended: string[] = [];
  for (const key of keys)
    void waiters.wait(time.timers, 100, key).then((isWoken) => ended.push(`${key} ${isWoken} ${time.nowMs()}`));
  return { time, waiters, ended };
}

describe('waiters', () => {
  it('wakes the selected waits in order, and lets the others time out', async () => {
    const { time, waiters, ended } = setUp('a', 'b', 'c');
    waiters.wake((key) => key !== 'b');
    expect(waiters.size).toBe(1);
    await time.advance(200);
    expect(ended).toEqual(['a true 0', 'c true 0', 'b false 100']);
    expect(waiters.size).toBe(0);
  });

  it('expires all waits at once, and leaves no timer behind', async () => {
    const { time, waiters, ended } = setUp('a', 'b');
    waiters.expire();
    await time.settle();
    expect(await time.step()).toBe(false);
    expect(ended).toEqual(['a false 0', 'b false 0']);
  });
});
