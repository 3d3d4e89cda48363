import { createSeededRandom } from '@milena/platform/testing';
import { SharePartition } from './share-partition';
import type { ShareProgress } from './share-state/share-state';

const LIMITS = { deliveriesMax: 3, locksMax: 40 };
const LOG_END = 400;
const TYPES = ['accept', 'release', 'reject', 'renew'] as const;

/**
 * Simulates share group members that consume small batches and randomly acknowledge them, with leader changes and
 * failed writes. A record counts as accepted once its acknowledgement got a response. Returns the violations.
 */
function run(seed: number) {
  const random = createSeededRandom(seed);
  const upTo = (max: number): number => random.below(max);
  let nowMs = 0;
  let retained: ShareProgress = { startOffset: 0, deliveryCompleteCount: 0, batches: [] };
  let shared = new SharePartition(retained);
  let held = new Map<number, { memberId: string; untilMs: number }>();
  const wrong: string[] = [];
  const accepted = new Set<number>();
  const rejected = new Set<number>();
  const given = new Map<number, number>();

  function acquire(memberId: string): void {
    if (!shared.canAcquire(LIMITS)) return;
    const from = shared.nextOffset;
    const first = from - (from % 5);
    const batches = [0, 5, 10]
      .map((step) => ({ firstOffset: first + step, lastOffset: first + step + 4 }))
      .filter(({ lastOffset }) => lastOffset < LOG_END);
    const untilMs = nowMs + 100;
    const request = {
      memberId,
      untilMs,
      from,
      batches,
      recordsMax: 1 + upTo(12),
      batchSize: 5,
      isStrict: upTo(2) === 0,
    };
    for (const { firstOffset, lastOffset } of shared.acquire(request, LIMITS)) {
      for (let offset = firstOffset; offset <= lastOffset; offset += 1) {
        if ((held.get(offset)?.untilMs ?? -1) > nowMs) wrong.push(`${offset} is given to ${memberId} and another`);
        if (accepted.has(offset) || rejected.has(offset)) wrong.push(`${offset} is given again`);
        held.set(offset, { memberId, untilMs });
        given.set(offset, (given.get(offset) ?? 0) + 1);
      }
    }
  }

  function write(isPersisted: boolean): void {
    const { write: number, progress } = shared.beginWrite();
    if (isPersisted) retained = progress;
    shared.endWrite(number, isPersisted);
  }

  function acknowledge(memberId: string, isPersisted: boolean): void {
    const own = [...held]
      .filter(([, each]) => each.memberId === memberId && each.untilMs > nowMs)
      .map(([offset]) => offset);
    const text = own
      .sort((left, right) => left - right)
      .filter(() => upTo(3) > 0)
      .map((offset) => ({ firstOffset: offset, lastOffset: offset, type: TYPES[upTo(8)] ?? 'accept' }));
    const untilMs = nowMs + 100;
    if (!shared.acknowledge({ memberId, untilMs }, text, LIMITS).ok) wrong.push(`${memberId} is not heard`);
    write(isPersisted);
    for (const { firstOffset, type } of text) {
      if (type === 'renew') held.set(firstOffset, { memberId, untilMs });
      else if (isPersisted) held.delete(firstOffset);
      if (isPersisted && type === 'accept') accepted.add(firstOffset);
      if (isPersisted && type === 'reject') rejected.add(firstOffset);
    }
  }

  for (let step = 0; step < 3_000 && shared.startOffset < LOG_END; step += 1) {
    const memberId = `m${upTo(3)}`;
    const what = upTo(20);
    if (what < 9) acquire(memberId);
    else if (what < 17) acknowledge(memberId, upTo(5) > 0);
    else if (what < 19) {
      nowMs += upTo(80);
      shared.expire(nowMs, LIMITS);
    } else {
      shared = new SharePartition(retained);
      held = new Map();
    }
  }
  for (let offset = 0; offset < LOG_END; offset += 1) {
    const isGivenUp = (given.get(offset) ?? 0) >= LIMITS.deliveriesMax;
    if (!accepted.has(offset) && !rejected.has(offset) && !isGivenUp) wrong.push(`${offset} is skipped`);
  }
  return { wrong, end: shared.startOffset };
}

describe('random members of a share group', () => {
  it('lose no record, and never acquire one that is locked, acknowledged or archived', () => {
    for (let seed = 0; seed < 20; seed += 1) {
      expect({ seed, ...run(seed) }).toEqual({ seed, wrong: [], end: LOG_END });
    }
  });
});
