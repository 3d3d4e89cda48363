import type { Case } from './find-cases.ts';
import { plannedSeconds, selectRotation, selectShard } from './select-cases.ts';

const caseOf = (name: string, declared: Partial<Case> = {}): Case => ({
  name,
  file: `${name}.ts`,
  kind: 'quorum',
  title: name,
  tier: 'rotation',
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

function rotate(options: Partial<Parameters<typeof selectRotation>[1]>) {
  const defaults = { distances: new Map(), seed: 1, budgetSeconds: 180, durations, installed: [] };
  const { selected, omitted } = selectRotation(cases, { ...defaults, ...options });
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

describe('the rotation', () => {
  it('fills the budget, in the same way for the same commit, and reaches every case over several commits', () => {
    const runs = Array.from({ length: 20 }, (_, seed) => rotate({ seed }).selected);
    expect(runs.map(({ length }) => length)).toEqual(Array(20).fill(3));
    expect(rotate({ seed: 7 }).selected).toEqual(runs[7]);
    expect([...new Set(runs.flat())].sort()).toEqual(names);
  });

  it.each([1, 2, 3, 4])('runs the cases in the order of their distance from the change (seed %i)', (seed) => {
    expect(rotate({ seed, distances: new Map(Object.entries({ 'a.ts': 2, 'c.ts': 1, 'h.ts': 0 })) }).selected).toEqual([
      'h',
      'c',
      'a',
    ]);
  });

  it('runs a case either in plaintext or secured, and leaves its other kinds alone', () => {
    const onKind = (name: string, kind: Case['kind']) => caseOf(`${name}@${kind}`, { file: `${name}.ts`, kind });
    const listed = [caseOf('a'), onKind('a', 'secured'), onKind('a', 'milena-zookeeper'), onKind('b', 'secured')];
    const runs = Array.from({ length: 20 }, (_, seed) => {
      const options = { distances: new Map(), seed, budgetSeconds: Infinity, durations, installed: [] };
      return namesOf(selectRotation(listed, options).selected).sort().join(' ');
    });
    expect(new Set(runs)).toEqual(
      new Set(['a a@milena-zookeeper b@secured', 'a@milena-zookeeper a@secured b@secured']),
    );
  });

  it('reports the affected cases that do not fit, and no others', () => {
    const { selected, omitted } = rotate({
      distances: new Map(names.map((name) => [`${name}.ts`, name < 'e' ? 1 : 2])),
    });
    expect([omitted.length, [...selected, ...omitted].sort()]).toEqual([1, [...'abcd']]);
  });
});

it.each([1, 2, 3, 7, 15])('puts every case into exactly one of %i shards of about equal duration', (count) => {
  const shards = Array.from({ length: count }, (_, at) => selectShard(cases, { index: at + 1, count, durations }));
  expect(namesOf(shards.flat())).toEqual(names);
  expect(Math.max(...shards.map(({ length }) => length))).toBe(Math.ceil(names.length / count));
});
