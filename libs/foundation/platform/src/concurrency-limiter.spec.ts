import { ConcurrencyLimiter } from './concurrency-limiter';
import { createVirtualTime } from './testing/virtual-time';
import { sleep } from './timers';

/** Returns a limiter, and a factory of tasks that take 10 ms. The task named `failing` then throws. */
function createFixture(runningMax: () => number) {
  const time = createVirtualTime();
  const began: string[] = [];
  const task = (name: string) => async (): Promise<void> => {
    began.push(`${name} at ${time.nowMs()}`);
    await sleep(time.timers, 10);
    if (name === 'failing') throw new Error('failed');
  };
  return { limiter: new ConcurrencyLimiter(runningMax), time, began, task };
}

describe('ConcurrencyLimiter', () => {
  it('starts tasks synchronously up to the limit, and the others in order, also after an exception', async () => {
    const { limiter, time, began, task } = createFixture(() => 2);
    const outcomes = Promise.allSettled(['failing', 'a', 'b', 'c', 'd'].map((name) => limiter.run(task(name))));
    expect(began).toEqual(['failing at 0', 'a at 0']);
    expect(limiter).toMatchObject({ running: 2, waiting: 3 });
    await time.advance(35);
    expect(began.slice(2)).toEqual(['b at 10', 'c at 10', 'd at 20']);
    expect((await outcomes).filter(({ status }) => status === 'rejected')).toHaveLength(1);
    expect(limiter).toMatchObject({ running: 0, waiting: 0 });
  });

  it('rejects a task whose signal aborts before its turn, and lets a running one end', async () => {
    const { limiter, time, began, task } = createFixture(() => 1);
    const abort = new AbortController();
    const run = (name: string) => limiter.run(task(name), abort.signal).then(() => 'ended', String);
    const outcomes = [run('first'), run('running'), run('waiting'), limiter.run(task('other'))];
    await time.advance(15);
    abort.abort('aborted');
    outcomes.push(run('late'));
    await time.advance(20);
    expect(began).toEqual(['first at 0', 'running at 10', 'other at 20']);
    expect(await Promise.all(outcomes)).toEqual(['ended', 'ended', 'aborted', undefined, 'aborted']);
  });

  it('queues a scheduled task once, behind the waiting ones, and never starts it synchronously', async () => {
    const { limiter, time, began, task } = createFixture(() => 2);
    const backlog = async (): Promise<void> => {
      await task('backlog')();
      limiter.schedule(backlog);
    };
    const twice = task('twice');
    const cancelled = task('cancelled');
    for (const each of [backlog, task('a'), twice, cancelled, task('b'), twice]) limiter.schedule(each);
    limiter.cancel(cancelled);
    expect(began).toEqual([]);
    await time.advance(25);
    expect(began).toEqual(['backlog at 0', 'a at 0', 'twice at 10', 'b at 10', 'backlog at 20']);
  });

  it('starts the waiting tasks before a new one when the limit has risen', async () => {
    let runningMax = 1;
    const { limiter, time, began, task } = createFixture(() => runningMax);
    const earlier = [limiter.run(task('a')), limiter.run(task('b'))];
    runningMax = 2;
    await Promise.all([...earlier, limiter.run(task('c')), time.advance(25)]);
    expect(began).toEqual(['a at 0', 'b at 0', 'c at 10']);
  });
});
