import { applyPatches, locate } from './apply-patches.ts';
import { BALANCING_BUGS } from './patches/balancing.ts';
import { BROKER_BUGS } from './patches/broker.ts';
import { MIGRATION_BUGS } from './patches/migration.ts';
import { RAFT_BUGS } from './patches/raft.ts';
import { WRITER_BUGS } from './patches/writer.ts';

describe('a patch', () => {
  it('matches regardless of white space, comments and trailing commas', () => {
    const source = '// min(a, b)\nreturn min(\n  a, // the first\n  b,\n);';
    const { start, end } = locate(source, { find: 'min(a, b)' });
    expect(source.slice(start, end)).toBe('min(\n  a, // the first\n  b,\n)');
  });

  it('must match complete identifiers exactly once', () => {
    expect(() => locate('endOffset + 1', { find: 'Offset + 1' })).toThrow('0 matches');
    expect(() => locate('f(a); g(a);', { find: 'a' })).toThrow('2 matches');
    expect(locate('f(a); g(a);', { after: 'g(', find: 'a' })).toEqual({ start: 8, end: 9 });
  });

  it('takes effect only while its bug is planted, also where patches overlap', () => {
    const source = 'return 1 + 2;\n';
    const patches = [
      { bug: 'inner', find: '1', replace: '10' },
      { bug: 'outer', find: '1 + 2', replace: '20' },
      { bug: 'statement', find: 'return', insert: 'return 30;' },
    ].map((patch) => ({ ...patch, file: '', ...locate(source, patch) }));
    const run = new Function('isPlanted', applyPatches(source, patches).split('\n')[0]!);
    const results = ['none', 'inner', 'outer', 'statement'].map((planted) =>
      run.call(undefined, (bug: string) => bug === planted),
    );
    expect(results).toEqual([3, 12, 20, 30]);
  });
});

it('gives each planted bug a unique name and a test that must catch it', () => {
  const bugs = [...RAFT_BUGS, ...BROKER_BUGS, ...BALANCING_BUGS, ...MIGRATION_BUGS, ...WRITER_BUGS];
  expect(new Set(bugs.map(({ bug }) => bug)).size).toBe(bugs.length);
  expect(bugs.filter(({ profile, randomRunsFrom, spec }) => (profile ?? randomRunsFrom ?? spec) === undefined)).toEqual(
    [],
  );
});
