import fc from 'fast-check';
import { mostCompleteLog, type ReplicaLogEnd } from './most-complete-log';

/** The report of a log that is given as the leader epoch of each of its records. */
function reportOf(brokerId: number, epochs: readonly number[], epochStartsMax = 16): ReplicaLogEnd {
  const starts = [...new Set(epochs)].map((epoch) => ({ epoch, startOffset: epochs.indexOf(epoch) }));
  const epochStarts = starts.reverse().slice(0, epochStartsMax);
  return { brokerId, lastEpoch: epochs.at(-1) ?? -1, endOffset: epochs.length, epochStarts };
}

/** Broker 1, and only broker 1, is in the last known ELR. */
const chosen = (...logs: readonly (readonly number[])[]) =>
  mostCompleteLog(
    logs.map((epochs, index) => reportOf(index + 1, epochs)),
    [1],
    1,
  );

it.each([
  ['a longer log of the same epoch', [[0], [0, 0]], 2],
  ['a log that continues in a later epoch', [[0], [0, 0, 2], [0, 0]], 2],
  ['any log over an empty one', [[], [1]], 2],
  ['the last known ELR over an equal log', [[0], [0]], 1],
  [
    'the last known ELR over a deposed leader of a later epoch',
    [
      [0, 0],
      [0, 1, 1],
    ],
    1,
  ],
  [
    'the last known ELR over a deposed leader of an earlier epoch',
    [
      [0, 2],
      [0, 0, 0],
    ],
    1,
  ],
])('chooses %s', (_name, logs, brokerId) => {
  expect(chosen(...logs)).toBe(brokerId);
});

it('chooses the later epoch when two logs continue the last known ELR differently', () => {
  expect(chosen([0], [0, 0, 0], [0, 1])).toBe(3);
});

it('chooses a longer log whose reported epochs do not reach back far enough', () => {
  expect(mostCompleteLog([reportOf(1, [0]), reportOf(2, [0, 1, 2], 2)], [1], 1)).toBe(2);
});

it.each([
  ['a flipped bit in the last known ELR', [1, 2]],
  ['a deposed leader outside it', []],
])('does not prefer a shorter log for its later epoch, which may come from %s', (_name, lastKnownElr) => {
  expect(mostCompleteLog([reportOf(1, [4, 4, 4]), reportOf(2, [4, 5])], lastKnownElr, 1)).toBe(1);
});

it.each([
  ['the last known ELR over an equal log before it', [[0], [0]], [2], 2],
  ['the longer of two logs of the last known ELR', [[0], [0, 0]], [1, 2], 2],
  ['the longest log without a last known ELR', [[0], [0, 0, 0], [0, 0]], [], 2],
])('chooses %s', (_name, logs, lastKnownElr, brokerId) => {
  const reports = logs.map((epochs, index) => reportOf(index + 1, epochs));
  expect(mostCompleteLog(reports, lastKnownElr, lastKnownElr[0] ?? 1)).toBe(brokerId);
});

it('does not prefer a log of equal length for its later epoch', () => {
  expect(mostCompleteLog([reportOf(1, [4, 4]), reportOf(2, [4, 5])], [1, 2], 1)).toBe(1);
});

it.each([
  ['is shorter', [0, 3]],
  ['has the same length', [0, 3, 3]],
  ['ends in an earlier epoch', [0, 0, 0, 0]],
])('chooses the last known ELR over a log without reported epochs that %s', (_name, epochs) => {
  expect(mostCompleteLog([reportOf(1, [0]), reportOf(2, [0, 2, 2]), reportOf(3, epochs, 0)], [1, 2], 1)).toBe(2);
});

it('chooses a longer log over one whose records were all deleted by retention', () => {
  const emptied = { ...reportOf(1, []), endOffset: 2 };
  expect(mostCompleteLog([emptied, reportOf(2, [0, 0, 0])], [1], 1)).toBe(2);
});

it('chooses a longer log of the same epoch that was replicated after compaction removed the start of that epoch', () => {
  const epochStarts = [
    { epoch: 1, startOffset: 3 },
    { epoch: 0, startOffset: 0 },
  ];
  const compacted = { brokerId: 2, lastEpoch: 1, endOffset: 4, epochStarts };
  expect(mostCompleteLog([reportOf(1, [0, 1]), compacted], [1], 1)).toBe(2);
});

it('chooses nothing from no logs', () => {
  expect(mostCompleteLog([], [1], 1)).toBeUndefined();
});

it('chooses a log with every committed record of the last known ELR, and of a single other replica', () => {
  const replica = fc.record({
    isKnown: fc.boolean(),
    had: fc.nat(6),
    tail: fc.nat(3),
    later: fc.nat(2),
    retained: fc.nat(9),
  });
  fc.assert(
    fc.property(
      fc.array(fc.nat(3), { maxLength: 6 }),
      fc.array(replica, { minLength: 1, maxLength: 4 }),
      (drawn, replicas) => {
        // Committed records have epochs that are multiples of 10; each replica's uncommitted tail has an epoch of its own.
        const committed = drawn.map((epoch) => epoch * 10).sort((left, right) => left - right);
        const logs = replicas.map(({ isKnown, had, tail, later, retained }, brokerId) => {
          const prefix = isKnown ? committed : committed.slice(0, had);
          const tailEpoch = (prefix.at(-1) ?? 0) + later * 10 + brokerId + 1;
          return [...prefix, ...Array<number>(tail).fill(tailEpoch)].slice(0, retained);
        });
        const counts = logs.map((epochs) => epochs.filter((epoch) => epoch % 10 === 0).length);
        const known = replicas.flatMap(({ isKnown }, brokerId) => (isKnown ? [brokerId] : []));
        const best = mostCompleteLog(
          logs.map((epochs, brokerId) => reportOf(brokerId, epochs)),
          known,
          known[0],
        );
        // The logs of two other replicas may continue the last known ELR differently, and either may be the committed one.
        const compared = known.length > 0 && replicas.length - known.length === 1 ? counts.keys() : known;
        for (const brokerId of compared) expect(counts[best!]).toBeGreaterThanOrEqual(counts[brokerId]!);
      },
    ),
    { numRuns: 2_000 },
  );
});
