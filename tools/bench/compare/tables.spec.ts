import { kafka, milena, verdict } from './tables.ts';

/** The machine is more than twice as slow in some rounds as in others, so the ranges of the two sides overlap. */
const noisy = [1, 2.4, 1.1, 1.9, 1, 2.2, 1.3, 1, 1.6];
const byRatios = (ratios: number[]) => ({
  [kafka]: noisy.slice(0, ratios.length),
  [milena]: ratios.map((ratio, round) => noisy[round]! * ratio),
});
const rounds = (count: number, ratio: number) => Array<number>(count).fill(ratio);

describe('verdict', () => {
  it.each([
    ['cheaper in nine of nine rounds', rounds(9, 0.8), milena],
    ['more expensive in nine of nine rounds', rounds(9, 1.25), kafka],
    ['cheaper in eight of nine rounds', [...rounds(8, 0.8), 1.01], undefined],
    ['cheaper in eight of eight rounds', rounds(8, 0.8), undefined],
    ['cheaper in every round, but by only 5 %', rounds(9, 0.95), undefined],
    ['cheaper in three rounds, with ranges that do not overlap', rounds(3, 0.3), milena],
  ])('Milena is %s', (_name, ratios, ahead) => {
    expect(verdict('produce, CPU s/GB', byRatios(ratios))?.ahead).toBe(ahead);
  });

  it('prefers the higher figure for a rate', () => {
    expect(verdict('produce, MB/s', byRatios(rounds(9, 0.8)))?.ahead).toBe(kafka);
  });
});
