import { SerialQueue } from './serial-queue';

describe('SerialQueue', () => {
  it('begins a task when the previous one has ended, even with an exception', async () => {
    const queue = new SerialQueue();
    const events: string[] = [];
    const task = (name: string, ticks: number) => async () => {
      events.push(`${name} begins`);
      for (let tick = 0; tick < ticks; tick += 1) await Promise.resolve();
      events.push(`${name} ends`);
      if (name === 'b') throw new Error('b failed');
      return name;
    };
    const results = Promise.allSettled([queue.run(task('a', 20)), queue.run(task('b', 10)), queue.run(task('c', 0))]);
    await queue.drained();
    expect(events).toEqual(['a begins', 'a ends', 'b begins', 'b ends', 'c begins', 'c ends']);
    expect(await results).toMatchObject([{ value: 'a' }, { reason: new Error('b failed') }, { value: 'c' }]);
  });
});
