import { timestampFromDate } from '@bufbuild/protobuf/wkt';
import { parsePoint, parseResource } from './parse-selection';

it('completes topic names and znode paths', () => {
  expect(['', 'orders', '/locks/a', 'brokers/1'].map(parseResource)).toEqual([
    '',
    'topics/orders',
    'znodes/locks/a',
    'brokers/1',
  ]);
});

it('reads an offset without rounding it', () => {
  expect(parsePoint('9007199254740993')).toEqual({ case: 'offset', value: 9007199254740993n });
});

it.each([
  ['2026-12-28', new Date(2026, 11, 28)],
  ['2026-12-28 14:03:59.120', new Date(2026, 11, 28, 14, 3, 59, 120)],
  ['2026-12-28 14:03:59.120 UTC', new Date(Date.UTC(2026, 11, 28, 14, 3, 59, 120))],
  ['2026-12-28 14:03:00.000 UTC-08:00', new Date(Date.UTC(2026, 11, 28, 22, 3))],
  ['2026-12-28T14:03:00+05', new Date(Date.UTC(2026, 11, 28, 9, 3))],
  ['2026-12-28T14:03:00+02:00', new Date(Date.UTC(2026, 11, 28, 12, 3))],
])('reads the time %s', (text, date) => {
  expect(parsePoint(text)).toEqual({ case: 'time', value: timestampFromDate(date) });
});

it.each(['-1', 'topic 5', '2026-13-01', '9'.repeat(19)])('rejects %s', (text) => {
  expect(parsePoint(text)).toBeUndefined();
});
