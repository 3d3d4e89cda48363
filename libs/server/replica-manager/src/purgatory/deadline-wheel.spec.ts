import { createVirtualTime } from '@milena/platform/testing';
import { DeadlineWheel, NOT_WAITING } from './deadline-wheel';

function setUp() {
  const time = createVirtualTime();
  const due: (readonly [string, number])[] = [];
  const wheel = new DeadlineWheel<{ name: string; slot: number }>(time, ({ name }) => due.push([name, time.nowMs()]));
  const add = (name: string, waitMs: number) => {
    const item = { name, slot: NOT_WAITING };
    wheel.add(item, waitMs);
    return item;
  };
  return { time, due, wheel, add };
}

describe('deadline wheel', () => {
  test('fires deadlines in order, at most one slot late and never early', async () => {
    const { time, due, add } = setUp();
    add('late', 503);
    add('early', 27);
    await time.advance(1000);
    expect(due).toEqual([
      ['early', 30],
      ['late', 510],
    ]);
  });

  test('does not fire for a removed item', async () => {
    const { time, due, wheel, add } = setUp();
    const item = add('gone', 50);
    add('kept', 50);
    wheel.remove(item);
    await time.advance(1000);
    expect(due.map(([name]) => name)).toEqual(['kept']);
  });

  test('an item added from a callback waits for its own deadline', async () => {
    const time = createVirtualTime();
    const due: number[] = [];
    const wheel = new DeadlineWheel<{ slot: number }>(time, (item) => {
      due.push(time.nowMs());
      if (due.length < 3) wheel.add(item, 20);
    });
    wheel.add({ slot: NOT_WAITING }, 20);
    await time.advance(1000);
    expect(due).toEqual([20, 40, 60]);
  });

  test('has no timer while it is empty', async () => {
    const { time, add } = setUp();
    add('one', 10);
    await time.advance(100);
    expect(time.pending()).toBe(0);
  });
});
