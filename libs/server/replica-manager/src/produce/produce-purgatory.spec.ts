import { offset } from '@milena/model';
import { createVirtualTime } from '@milena/platform/testing';
import { AckQueue } from '../replica/ack-queue';
import type { AppendOutcome } from './append-request';
import { ProducePurgatory } from './produce-purgatory';

function setUp(max = 10) {
  const time = createVirtualTime();
  const acks = new ProducePurgatory(time, max);
  const responses: string[] = [];
  const outcome = (partition: number): AppendOutcome => ({
    topicPartition: { topic: 't', partition },
    error: 'NONE',
    baseOffset: 7,
    appendTimestamp: -1,
    logStartOffset: 0,
  });
  const park = (name: string, waits: readonly (readonly [AckQueue, number])[], timeoutMs = 1000) =>
    acks.park(
      waits.map((_, partition) => outcome(partition)),
      waits.map(([queue, end], index) => ({ queue, endOffset: offset(end), index })),
      timeoutMs,
      (outcomes) =>
        responses.push(`${name}: ${outcomes.map(({ error, baseOffset }) => `${error} ${baseOffset}`).join()}`),
    );
  return { time, acks, responses, park };
}

describe('pending acknowledgements', () => {
  test('reserve half of their capacity for clients that have no request waiting', () => {
    const { acks, park } = setUp(4);
    const queue = new AckQueue();
    const rooms = [0, 1, 2, 3].map((end) => {
      park(`${end}`, [[queue, end + 1]]);
      return [acks.allowsPipelining, acks.hasCapacity];
    });
    expect(rooms).toEqual([
      [true, true],
      [false, true],
      [false, true],
      [false, false],
    ]);
  });

  test('complete in the order in which their offsets are reached', () => {
    const { responses, park } = setUp();
    const queue = new AckQueue();
    park('a', [[queue, 10]]);
    park('b', [[queue, 20]]);
    queue.reached(offset(9));
    expect(responses).toEqual([]);
    queue.reached(offset(20));
    expect(responses).toEqual(['a: NONE 7', 'b: NONE 7']);
  });

  test('a request over several partitions waits for the last of them', () => {
    const { responses, park } = setUp();
    const one = new AckQueue();
    const two = new AckQueue();
    park('a', [
      [one, 10],
      [two, 5],
    ]);
    two.reached(offset(5));
    expect(responses).toEqual([]);
    one.fail('NOT_LEADER_OR_FOLLOWER');
    expect(responses).toEqual(['a: NOT_LEADER_OR_FOLLOWER -1,NONE 7']);
  });

  test('a deadline times out only the entries that still wait, and no request completes twice', async () => {
    const { time, acks, responses, park } = setUp();
    const one = new AckQueue();
    const two = new AckQueue();
    park('a', [
      [one, 10],
      [two, 5],
    ]);
    one.reached(offset(10));
    await time.advance(2000);
    expect(responses).toEqual(['a: NONE 7,REQUEST_TIMED_OUT -1']);
    two.reached(offset(5));
    expect(responses).toHaveLength(1);
    expect(acks.size).toBe(0);
  });

  test('timed-out requests do not accumulate in a queue that never advances', async () => {
    const { time, park } = setUp();
    const queue = new AckQueue();
    for (let round = 1; round <= 5; round++) {
      park(`r${round}`, [[queue, 10 * round]]);
      await time.advance(1100);
    }
    expect(queue.size).toBe(0);
  });

  test('a duplicate batch is acknowledged at its own offset, without waiting for later batches', () => {
    const { responses, park } = setUp();
    const queue = new AckQueue();
    park('first', [[queue, 10]]);
    park('second', [[queue, 20]]);
    park('repeated', [[queue, 10]]);
    queue.reached(offset(10));
    expect(responses).toEqual(['first: NONE 7', 'repeated: NONE 7']);
  });

  test('a queue keeps thousands of waiters in order', () => {
    const { responses, park } = setUp(5000);
    const queue = new AckQueue();
    for (let end = 1; end <= 3000; end++) park(String(end), [[queue, end]]);
    for (let end = 1; end <= 3000; end += 7) queue.reached(offset(end));
    queue.reached(offset(3000));
    expect(responses.map((response) => Number(response.split(':')[0]))).toEqual(
      Array.from({ length: 3000 }, (_, i) => i + 1),
    );
    expect(queue.size).toBe(0);
  });

  test('the number of waiting requests is bounded', () => {
    const { acks, park } = setUp(2);
    const queue = new AckQueue();
    park('a', [[queue, 1]]);
    expect(acks.hasCapacity).toBe(true);
    park('b', [[queue, 2]]);
    expect(acks.hasCapacity).toBe(false);
    queue.reached(offset(1));
    expect(acks.hasCapacity).toBe(true);
  });

  test('closing completes all requests', () => {
    const { acks, responses, park } = setUp();
    park('a', [[new AckQueue(), 1]]);
    acks.close('NOT_LEADER_OR_FOLLOWER');
    expect(responses).toEqual(['a: NOT_LEADER_OR_FOLLOWER -1']);
  });
});
