import { createVirtualTime } from '@milena/platform/testing';
import { sleep } from '@milena/platform';
import { TaskQueue } from './task-queue';

describe('TaskQueue', () => {
  it('runs a limited number of tasks, and puts an item with more work behind the waiting ones', async () => {
    const time = createVirtualTime();
    const began: string[] = [];
    const queue: TaskQueue<string> = new TaskQueue(
      async (item) => {
        began.push(`${item} at ${time.nowMs()}`);
        await sleep(time.timers, 10);
        if (item === 'backlog') queue.add(item);
      },
      () => 2,
    );
    for (const item of ['backlog', 'a', 'b', 'b', 'removed', 'c']) queue.add(item);
    queue.remove('removed');
    await time.advance(25);
    expect(began).toEqual(['backlog at 0', 'a at 0', 'b at 10', 'c at 10', 'backlog at 20']);
  });
});
