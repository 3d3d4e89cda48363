import type { Case } from './find-cases.ts';
import { plannedSeconds, selectNearest, selectShard } from './select-cases.ts';

const caseOf = (name: string, declared: Partial<Case> = {}): Case => ({
  name,
  file: `${name}.ts`,
  kind: 'quorum',
  title: name,
  tier: 'affected',
  timeoutMs: 300_000,
  covers: [],
  needs: [],
  lane: 'busy',
  ...declared,
});
const names = [...'abcdefghij'];
const cases = names.map((name) => caseOf(name));
const durations = { cases: Object.fromEntries(names.map((name) => [name, 60])), prerequisites: { jaeger: 100 } };
const namesOf = (some: Case[]) => some.map(({ name }) => name);

function nearest(distances: Record<string, number>, some = cases, recorded = durations) {
  const byFile = new Map(Object.entries(distances).map(([name, distance]) => [`${name}.ts`, distance]));
  const options = { distances: byFile, budgetSeconds: 180, durations: recorded, installed: [] };
  const { selected, omitted } = selectNearest(some, options);
  return { selected: namesOf(selected), omitted: namesOf(omitted) };
}

describe('the planned time', () => {
  it('lets quiet cases run beside busy ones, but not beside those that run alone', () => {
    const lanes = [caseOf('a'), caseOf('b'), caseOf('c', { lane: 'quiet' }), caseOf('d', { lane: 'alone' })];
    expect(plannedSeconds(lanes, durations)).toBe(180);
  });

  it('includes a prerequisite once, unless it is installed', () => {
    const traced = [caseOf('a', { needs: ['jaeger'] }), caseOf('b', { needs: ['jaeger'] })];
    expect([plannedSeconds(traced, durations), plannedSeconds(traced, durations, ['jaeger'])]).toEqual([220, 120]);
  });

  it('is the timeout for a case without a recorded duration', () => {
    expect(plannedSeconds([caseOf('new')], durations)).toBe(300);
  });
});

describe('the cases nearest to a change', () => {
  it('are in the order of their distance', () => {
    expect(nearest({ a: 2, c: 1, h: 0 }).selected).toEqual(['h', 'c', 'a']);
  });

  it('are none if the change is far from all', () => {
    expect(nearest({ a: 3, b: Infinity })).toEqual({ selected: [], omitted: [] });
  });

  it('are of the tier `affected` only', () => {
    const tiers = [caseOf('a', { tier: 'core' }), caseOf('b'), caseOf('c', { tier: 'full' })];
    expect(nearest({ a: 0, b: 0, c: 0 }, tiers).selected).toEqual(['b']);
  });

  it('are the shortest of one distance, and those that test the change directly and do not fit are reported', () => {
    const recorded = { ...durations, cases: { ...durations.cases, a: 61 } };
    expect(nearest({ a: 1, b: 1, c: 1, d: 1, e: 2 }, cases, recorded)).toEqual({
      selected: ['b', 'c', 'd'],
      omitted: ['a'],
    });
  });
});

it.each([1, 2, 3, 7, 15])('puts every case into exactly one of %i shards of about equal duration', (count) => {
  const shards = Array.from({ length: count }, (_, at) => selectShard(cases, { index: at + 1, count, durations }));
  expect(namesOf(shards.flat())).toEqual(names);
  expect(Math.max(...shards.map(({ length }) => length))).toBe(Math.ceil(names.length / count));
});
