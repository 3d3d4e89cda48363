import { confirmedRegressions, hasRegressed } from './regression.ts';

const sides = { current: 'new', baseline: 'old' };
/** The machine is more than twice as slow in some rounds as in others. */
const noisy = [1, 2.4, 1.1, 1.9, 1, 2.2, 1.3, 1, 1.6];
const byRatios = (ratios: number[]) => ({ old: noisy, new: noisy.map((value, round) => value * ratios[round]!) });
const always = (ratio: number) => byRatios(noisy.map(() => ratio));

describe('hasRegressed', () => {
  it.each([
    ['the same cost', always(1), false],
    ['half the cost', always(0.5), false],
    ['a lasting difference of 15 %', always(1.15), false],
    ['25 % more, although the ranges of the rounds overlap', always(1.25), true],
    ['a few very slow rounds', byRatios([5, 5, 5, 5, 1.01, 1.01, 1.01, 1.01, 1.01]), false],
    ['a high median while a third of the rounds are better', byRatios([2, 2, 2, 2, 2, 2, 0.9, 0.9, 0.9]), false],
    ['twice the cost, with two disturbed rounds of the baseline', byRatios([2, 2, 2, 2, 2, 2, 2, 0.9, 0.9]), true],
  ])('CPU time: %s', (_, total, expected) => {
    expect(hasRegressed({ total }, sides)).toBe(expected);
  });

  it('finds a smaller regression where instructions are counted', () => {
    expect(hasRegressed({ total: always(1.12), instructions: always(1.12) }, sides)).toBe(true);
    expect(hasRegressed({ total: always(1.12), instructions: always(1.05) }, sides)).toBe(false);
  });

  it('does not let an equal number of instructions excuse more CPU time', () => {
    expect(hasRegressed({ total: always(1.5), instructions: always(1) }, sides)).toBe(true);
  });
});

describe('confirmedRegressions', () => {
  const same = { total: always(1) };
  const worse = { total: always(2) };

  it('measures only the suspects again, and reports those that regress twice', async () => {
    const repeats: string[][] = [];
    const measureAgain = async (names: string[]) => {
      repeats.push(names);
      return { unlucky: same, slower: worse, unchanged: worse };
    };
    const first = { unchanged: same, unlucky: worse, slower: worse };
    expect(await confirmedRegressions(first, sides, measureAgain)).toEqual(['slower']);
    expect(repeats).toEqual([['unlucky', 'slower']]);
  });

  it('measures nothing again without a suspect', async () => {
    const measureAgain = () => Promise.reject(new Error('measured again'));
    expect(await confirmedRegressions({ unchanged: same }, sides, measureAgain)).toEqual([]);
  });
});
