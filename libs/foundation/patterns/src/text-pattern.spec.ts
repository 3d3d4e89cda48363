import { compilePattern, patternProblem } from './text-pattern';

it('matches only complete texts', () => {
  const { matches } = compilePattern('orders-(eu|us)');
  expect(['orders-eu', 'orders-us', 'orders-eu-2', 'my-orders-eu'].map((name) => matches(name))).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

it.each(['a(b', 'x{5,2}', '(?=ahead)', '(a)\\1', 'a{1000}{1000}{1000}', 'x'.repeat(30_000)])(
  'rejects %.20s',
  (text) => {
    expect(patternProblem(text)).toBeDefined();
    expect(compilePattern(text).matches('a')).toBe(false);
  },
);

it('finishes quickly on a pattern that causes catastrophic backtracking in other engines', () => {
  expect(compilePattern('(a+)+b').matches('a'.repeat(250))).toBe(false);
});

it.each([
  ['nested repeats, which multiply', `(?:(?:(?:${'.?'.repeat(20)}){10}){10}){10}`],
  ['a repeat that follows a group of flags', `(?:(?:${'.?'.repeat(20)}){30}(?i)){30}`],
  ['a repeat after a parenthesis in a class', `(?:(?:${'.?'.repeat(20)}[](]){30}[[:alpha:](]){30}`],
  ['a repeat after a quoted parenthesis', `(?:(?:${'.?'.repeat(20)}\\Q(\\E){30}\\Q(\\E){30}`],
  ['many Unicode classes', `[${'\\pL'.repeat(500)}]`],
  ['case folding of wide ranges', `(?i)${'[B-\\x{1E942}]'.repeat(10)}`],
])('rejects %s as too large, before it is compiled', (_, text) => {
  // RE2 would report the lookahead as a syntax error, so only the estimate can give this result.
  expect(patternProblem(`${text}(?=x)`)).toMatch(/too large/);
});

it.each([
  ['a UUID', '[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}'],
  ['groups that repeat side by side', '[a-z]{1,64}(\\.[a-z]{1,64}){1,8}(-v\\d+){0,1}(-retry){0,5}'],
  ['any topic name', '[a-zA-Z0-9._-]{1,249}'],
  ['200 topic names', Array.from({ length: 200 }, (_, index) => `${index}-orders-of-europe-and-asia`).join('|')],
  ['Unicode classes', '(?i)\\pL+-[а-я]+'],
])('accepts a pattern for %s', (_, text) => {
  expect(patternProblem(text)).toBeUndefined();
  expect(compilePattern(text).textLengthMax).toBeGreaterThanOrEqual(249);
});

it('matches no text that is too long for the size of the pattern', () => {
  const { matches, textLengthMax } = compilePattern('a{0,500}.*');
  expect([textLengthMax, textLengthMax + 1].map((length) => matches('a'.repeat(length)))).toEqual([true, false]);
});

const OPTIONAL_LETTERS = Array.from({ length: 490 }, (_, index) => `${String.fromCharCode(0x4e00 + 2 * index)}?`);

it('compiles an anchored pattern of distinct optional letters without the cubic one-pass analysis', () => {
  const text = `^${OPTIONAL_LETTERS.join('')}$`;
  expect(patternProblem(text)).toBeUndefined();
  const timesMs = Array.from({ length: 4 }, () => {
    const before = process.threadCpuUsage();
    compilePattern(text).matches('a'.repeat(249));
    return process.threadCpuUsage(before).user / 1_000;
  });
  expect(Math.min(...timesMs)).toBeLessThan(200);
});

it('quotes only the given pattern in a syntax error', () => {
  expect(patternProblem('a(b')).toMatch(/missing closing \): `a\(b`$/);
});
