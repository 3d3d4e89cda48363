import { selectorProblem } from './selector-problem';

const names = (count: number) => Array.from({ length: count }, (_, index) => `shop.orders-${index}`);

it.each([
  ['300 names', { include: names(300), exclude: [] }, undefined],
  [
    'a glob',
    { include: ['.*'], exclude: ['*-dlq'] },
    expect.stringContaining('*-dlq is not a valid regular expression'),
  ],
  ['a glob, with advice', { include: ['*'], exclude: [] }, expect.stringContaining("write '.*'")],
  [
    'an open group, without advice',
    { include: ['(a'], exclude: [] },
    expect.stringMatching(/\(a is not a valid(?!.*write)/),
  ],
  ['1,000 names', { include: names(500), exclude: names(500) }, expect.stringContaining('too large together')],
])('checks a selector with %s', (_, selector, problem) => {
  expect(selectorProblem(selector)).toEqual(problem);
});
