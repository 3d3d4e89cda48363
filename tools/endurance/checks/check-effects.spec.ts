import { History, type Effect } from '../history.ts';
import type { Period } from '../run-step.ts';
import { checkEffects } from './check-effects.ts';

function findings(effects: Effect[], timeline: Period[] = []) {
  const history = new History(() => {});
  for (const effect of effects) history.add({ type: 'effect', client: 'machine-1', at: 15, ...effect });
  return checkEffects(history, timeline).map(({ message }) => message);
}

const processes = { expected: 5, found: 5, running: 0 };
const clock = { of: 'clock', wantedSeconds: -5, seconds: -5.9, processesWithout: 0 } as const;
const store = { of: 'store', ms: 3 } as const;

it.each<Effect>([
  { of: 'exit', ...processes },
  { of: 'pause', ...processes },
  { of: 'cut', packets: 1 },
  { of: 'delay', packets: 1 },
  { of: 'failed-disk', write: 'EIO' },
  { of: 'frozen-disk', write: 'pending' },
  { of: 'full-disk', write: 'ENOSPC' },
  { of: 'empty-disk', bytesBefore: 1, bytesAfter: 0 },
  { of: 'bit-flip', changedBits: 1 },
  clock,
  { ...store, how: 'slow', response: 'AccessDenied', ms: 60_000 },
  { ...store, how: 'denied', response: 'InvalidAccessKeyId' },
  { ...store, how: 'hang', response: 'pending' },
  { ...store, how: 'killed', response: 'disconnected' },
])('passes %j', (effect) => expect(findings([effect])).toEqual([]));

it.each<Effect>([
  { of: 'exit', ...processes, running: 1 },
  { of: 'exit', ...processes, found: 0 },
  { of: 'pause', ...processes, running: 1 },
  { of: 'pause', ...processes, found: 1 },
  { of: 'cut', packets: 0 },
  { of: 'delay', packets: 0 },
  { of: 'failed-disk', write: 'done' },
  { of: 'frozen-disk', write: 'done' },
  { of: 'full-disk', write: 'cat: write error: Input/output error' },
  { of: 'empty-disk', bytesBefore: 1, bytesAfter: 1 },
  { of: 'empty-disk', bytesBefore: 0, bytesAfter: 0 },
  { of: 'bit-flip', changedBits: 0 },
  { ...clock, seconds: -0.9 },
  { ...clock, seconds: NaN },
  { ...clock, processesWithout: 1 },
  { ...store, how: 'slow', response: 'AccessDenied' },
  { ...store, how: 'denied', response: 'AccessDenied' },
  { ...store, how: 'hang', response: 'AccessDenied' },
  { ...store, how: 'killed', response: 'AccessDenied' },
])('fails %j', (effect) => expect(findings([effect])).toEqual([expect.stringMatching(/^1 faults had no effect/)]));

describe('a step that expects a cut', () => {
  const cut: Effect = { of: 'cut', packets: 1 };
  const unfinished: Period = { type: 'fault', title: 'drop', from: 10, until: 30, mayLoseAcks1In: [], notes: [] };
  const step = (node?: string): Period => ({ ...unfinished, healedAt: 20, effects: [{ of: 'cut', node }] });

  it('passes with a cut of its node, or of any node if it has none', () =>
    expect(findings([cut], [step('machine-1'), step()])).toEqual([]));

  it('passes if it has failed before its faults ended', () =>
    expect(findings([], [{ ...unfinished, effects: [{ of: 'cut' }] }])).toEqual([]));

  it.each<[string, Effect, Period]>([
    ['another effect', { of: 'delay', packets: 1 }, step()],
    ['a cut of another node', cut, step('machine-2')],
    ['a cut of an earlier step', cut, { ...step(), from: 16 }],
    ['a cut of a later step', cut, { ...step(), healedAt: 14 }],
  ])('fails with %s', (_, effect, period) =>
    expect(findings([effect], [period])).toEqual(['1 effects of faults were not observed: cut in "drop"']),
  );
});
