import { silentLogger } from '@milena/platform';
import { RecentWarnings } from './recent-warnings';

function recording() {
  let nowMs = 0;
  const warnings = new RecentWarnings(() => nowMs++);
  return { warnings, logger: warnings.recording(silentLogger) };
}

describe('RecentWarnings', () => {
  it('retains a rare error during a flood of one warning', () => {
    const { warnings, logger } = recording();
    logger.info('started');
    logger.child({ directory: '/data' }).error('failed to sync', { error: new Error('EIO'), offset: 5n });
    for (let count = 0; count < 1_000; count++) logger.warn('fetch failed');
    expect(warnings.lines()).toMatchObject([
      { level: 'error', facts: '{"directory":"/data","error":"Error: EIO","offset":"5"}' },
      ...[997, 998, 999, 1_000].map((occurrence) => ({ message: 'fetch failed', occurrence })),
    ]);
  });

  it('limits the number and the length of lines', () => {
    const { warnings, logger } = recording();
    for (let count = 0; count < 1_000; count++) logger.warn(`message ${count}`, { text: 'x'.repeat(5_000) });
    expect(warnings.lines().map(({ facts }) => facts.length)).toEqual(Array<number>(50).fill(1_000));
    expect(warnings.lines().at(-1)?.message).toBe('message 999');
  });

  it('hides bytes and facts that are named like secrets, and survives a cycle', () => {
    const { warnings, logger } = recording();
    const cycle: Record<string, unknown> = {};
    logger.warn('a', { config: { keyPassword: 'hunter2' }, batch: Buffer.from('hunter2') });
    logger.warn('b', Object.assign(cycle, { cycle }));
    expect(warnings.lines().map(({ facts }) => facts)).toEqual([
      '{"config":{"keyPassword":"(hidden)"},"batch":"(hidden)"}',
      '{}',
    ]);
  });
});
