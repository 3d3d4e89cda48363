import type { Acknowledgement } from './acknowledgement';
import { SharePartition } from './share-partition';

const LIMITS = { deliveriesMax: 2, locksMax: 100 };
const ALL = { recordsMax: 500, batchSize: 500, isStrict: false, from: 0, untilMs: 1_000 };

function text(type: Acknowledgement['type'], firstOffset: number, lastOffset = firstOffset): Acknowledgement {
  return { type, firstOffset, lastOffset };
}

/** Creates a share partition of ten records, of which a member has acquired the first `count`. */
function given(memberId: string, count: number) {
  const shared = new SharePartition({ startOffset: 0, deliveryCompleteCount: 0, batches: [] });
  const read = { ...ALL, memberId, recordsMax: count, isStrict: true, batches: [{ firstOffset: 0, lastOffset: 9 }] };
  const acquired = shared.acquire(read, LIMITS);
  const acknowledge = (who: string, ...words: Acknowledgement[]) =>
    shared.acknowledge({ memberId: who, untilMs: 2_000 }, words, LIMITS);
  const keep = (isPersisted = true) => {
    const { write, progress } = shared.beginWrite();
    shared.endWrite(write, isPersisted);
    return progress;
  };
  return { shared, acquired, acknowledge, keep };
}

describe('a share partition', () => {
  it('lets one member at a time acquire each record', () => {
    const { shared, acquired } = given('a', 4);
    expect(acquired).toEqual([{ firstOffset: 0, lastOffset: 3, deliveryCount: 1 }]);
    const batches = [{ firstOffset: 0, lastOffset: 9 }];
    expect(shared.acquire({ ...ALL, memberId: 'b', from: shared.nextOffset, batches }, LIMITS)).toEqual([
      { firstOffset: 4, lastOffset: 9, deliveryCount: 1 },
    ]);
    expect([shared.nextOffset, shared.startOffset]).toEqual([10, 0]);
  });

  it('advances the start offset past completed records once they are persisted', () => {
    const { shared, acknowledge, keep } = given('a', 4);
    expect(acknowledge('a', text('accept', 0, 1), text('reject', 2))).toEqual({ ok: true, value: true });
    expect(shared.startOffset).toBe(0);
    expect(keep()).toMatchObject({ startOffset: 3 });
    expect(shared.startOffset).toBe(3);
    expect(acknowledge('a', text('accept', 0, 1))).toMatchObject({ ok: true });
  });

  it('reports each rejected or exhausted record once, with the reason', () => {
    const { shared, acknowledge } = given('a', 6);
    acknowledge('a', text('reject', 0, 1), text('gap', 2), text('accept', 3), text('release', 4, 5));
    const rejected = { firstOffset: 0, lastOffset: 1, deliveryCount: 1, isRejected: true };
    const { write, givenUp } = shared.beginWrite();
    expect(givenUp).toEqual([rejected]);
    shared.endWrite(write, true);
    const batches = [{ firstOffset: 4, lastOffset: 5 }];
    shared.acquire({ ...ALL, memberId: 'b', from: 4, batches }, LIMITS);
    shared.release('b', LIMITS);
    const tooOften = { firstOffset: 4, lastOffset: 5, deliveryCount: 2, isRejected: false };
    expect(shared.beginWrite().givenUp).toEqual([tooOften]);
    expect(shared.beginWrite().givenUp).toEqual([]);
  });

  it('leaves records acquired when the write fails', () => {
    const { shared, acknowledge, keep } = given('a', 2);
    acknowledge('a', text('accept', 0, 1));
    expect(acknowledge('a', text('accept', 0))).toMatchObject({ ok: false });
    keep(false);
    expect(acknowledge('a', text('accept', 0, 1))).toMatchObject({ ok: true });
    keep();
    expect(shared.startOffset).toBe(2);
  });

  it('accepts acknowledgements only from the acquiring member, and all or none', () => {
    const { acknowledge } = given('a', 4);
    for (const [who, word] of [
      ['b', text('accept', 0)],
      ['a', text('accept', 3, 4)],
    ] as const) {
      expect(acknowledge(who, word)).toMatchObject({ error: { code: 'INVALID_RECORD_STATE' } });
    }
    expect(acknowledge('a', text('accept', 0), text('accept', 10))).toMatchObject({
      error: { code: 'INVALID_REQUEST' },
    });
    expect(acknowledge('a', text('accept', 0))).toMatchObject({ ok: true });
  });

  it('redelivers a record when its lock expires, and archives it at the delivery count limit', () => {
    const { shared, acknowledge } = given('a', 1);
    expect(shared.nextDeadlineMs).toBe(1_000);
    acknowledge('a', text('renew', 0));
    expect(shared.expire(1_999, LIMITS)).toBe(false);
    expect(shared.expire(2_000, LIMITS)).toBe(true);
    const batches = [{ firstOffset: 0, lastOffset: 0 }];
    expect(shared.acquire({ ...ALL, memberId: 'b', batches }, LIMITS)).toMatchObject([{ deliveryCount: 2 }]);
    expect(shared.release('b', LIMITS)).toBe(true);
    expect(shared.startOffset).toBe(1);
  });

  it('resumes from the persisted state, including delivery counts', () => {
    const { acknowledge, keep } = given('a', 6);
    acknowledge('a', text('accept', 1), text('release', 2), text('gap', 4));
    const next = new SharePartition(keep());
    const batches = [{ firstOffset: 0, lastOffset: 9 }];
    expect(next.acquire({ ...ALL, memberId: 'b', batches }, LIMITS)).toEqual([
      { firstOffset: 0, lastOffset: 0, deliveryCount: 2 },
      { firstOffset: 2, lastOffset: 3, deliveryCount: 2 },
      { firstOffset: 5, lastOffset: 5, deliveryCount: 2 },
      { firstOffset: 6, lastOffset: 9, deliveryCount: 1 },
    ]);
  });

  it('keeps to the delivery count limit when a leader change interrupts the last attempt', () => {
    const batches = [{ firstOffset: 0, lastOffset: 0 }];
    const { shared, keep } = given('a', 1);
    shared.release('a', LIMITS);
    shared.acquire({ ...ALL, memberId: 'b', batches }, LIMITS);
    const next = new SharePartition(keep());
    expect(next.acquire({ ...ALL, memberId: 'c', batches }, LIMITS)).toMatchObject([{ deliveryCount: 2 }]);
    next.release('c', LIMITS);
    expect(next.startOffset).toBe(1);
  });

  it('needs a write before it confirms a late acknowledgement of a record that is archived only in memory', () => {
    const { shared, acknowledge, keep } = given('a', 1);
    shared.release('a', LIMITS);
    shared.acquire({ ...ALL, memberId: 'b', batches: [{ firstOffset: 0, lastOffset: 0 }] }, LIMITS);
    shared.expire(1_000, LIMITS);
    keep(false);
    expect(acknowledge('b', text('accept', 0))).toEqual({ ok: true, value: true });
  });

  it('respects the record lock limit, and skips gaps and aborted records', () => {
    const shared = new SharePartition({ startOffset: 0, deliveryCompleteCount: 0, batches: [] });
    const batches = [
      { firstOffset: 3, lastOffset: 4 },
      { firstOffset: 5, lastOffset: 5, isSkipped: true },
      { firstOffset: 6, lastOffset: 20 },
    ];
    const limits = { deliveriesMax: 5, locksMax: 4 };
    expect(shared.acquire({ ...ALL, memberId: 'a', batches }, limits)).toEqual([
      { firstOffset: 3, lastOffset: 4, deliveryCount: 1 },
      { firstOffset: 6, lastOffset: 7, deliveryCount: 1 },
    ]);
    expect([shared.startOffset, shared.canAcquire(limits)]).toEqual([3, false]);
  });

  it('redelivers, but acquires no new records, at the limit on state batches', () => {
    const limits = { deliveriesMax: 5, locksMax: 2 };
    const states = Array.from({ length: 8 }, (_, offset) => {
      const state = offset === 0 ? 'available' : offset % 2 === 0 ? 'archived' : 'acknowledged';
      return { firstOffset: offset, lastOffset: offset, state, deliveryCount: 1 } as const;
    });
    const shared = new SharePartition({ startOffset: 0, deliveryCompleteCount: 7, batches: states });
    const batches = [{ firstOffset: 0, lastOffset: 9 }];
    expect(shared.acquire({ ...ALL, memberId: 'a', batches }, limits)).toEqual([
      { firstOffset: 0, lastOffset: 0, deliveryCount: 2 },
    ]);
    expect(shared.canAcquire(limits)).toBe(false);
    shared.release('a', limits);
    expect(shared.canAcquire(limits)).toBe(true);
  });

  it('drops records before the log start offset', () => {
    const { shared, acknowledge } = given('a', 4);
    shared.updateLogStartOffset(2);
    expect([shared.startOffset, acknowledge('a', text('accept', 0, 3)).ok]).toEqual([2, true]);
    shared.updateLogStartOffset(50);
    expect([shared.startOffset, shared.nextOffset]).toEqual([50, 50]);
  });
});
