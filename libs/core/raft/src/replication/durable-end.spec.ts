import { offset, ZERO_OFFSET } from '@milena/model';
import { DurableEnd } from './durable-end';

describe('flushed offset', () => {
  test('a flush only moves it forwards', () => {
    const durable = new DurableEnd(ZERO_OFFSET);
    const first = durable.flush(offset(3));
    const second = durable.flush(offset(5));
    durable.flushed(second);
    durable.flushed(first);
    expect(durable.offset).toBe(5);
  });

  test('a flush that started before a truncation is ignored', () => {
    const durable = new DurableEnd(ZERO_OFFSET);
    const stale = durable.flush(offset(9));
    durable.truncatedTo(offset(4));
    durable.flushed(stale);
    expect(durable.offset).toBe(0);
    durable.flushed(durable.flush(offset(6)));
    durable.truncatedTo(offset(5));
    expect(durable.offset).toBe(5);
  });

  test('a truncation is pending until a flush that started after it completes', () => {
    const durable = new DurableEnd(offset(9));
    const stale = durable.flush(offset(9));
    durable.truncatedTo(offset(4));
    durable.flushed(stale);
    expect(durable.isTruncating).toBe(true);
    durable.flushed(durable.flush(offset(4)));
    expect(durable.isTruncating).toBe(false);
  });
});
