import { isoTime } from './iso-time';

const NOON = Date.UTC(2024, 2, 10, 12);

it.each([
  '2024-03-10T12:00',
  '2024-03-10 12:00:00',
  '2024-03-10T12:00:00.000Z',
  '2024-03-10 12:00:00 UTC',
  '2024-03-10T05:00:00-07',
  '2024-03-10T17:00:00.000+05',
  '2024-03-10T17:30:00+0530',
  '2024-03-10T17:30:00.000+05:30',
])('reads %s as noon in UTC', (text) => {
  expect(isoTime(text)).toBe(NOON);
});

it('reads a date as its start in UTC', () => {
  expect(isoTime('2028-02-29')).toBe(Date.UTC(2028, 1, 29));
});

it.each([
  '2026-02-29',
  '2024-02-31T12:00:00Z',
  '2026-13-01',
  '2024-03-10T25:00',
  '2024-03-10 12:00 PST',
  '2024-03-10 noon',
  '1969-12-31',
  '1710072000000',
])('rejects %s', (text) => {
  expect(isoTime(text)).toBeUndefined();
});
