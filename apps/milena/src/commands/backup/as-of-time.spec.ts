import { asOfTime } from './as-of-time';

it.each([
  ['2026-01-31T12:00:07Z', '2026-01-31T12:00:07.999Z'],
  ['2026-01-31T13:00:07+01:00', '2026-01-31T12:00:07.999Z'],
  ['2026-01-31T12:00:07.000Z', '2026-01-31T12:00:07.000Z'],
  ['2026-01-31T12:00:07.250Z', '2026-01-31T12:00:07.250Z'],
])('--as-of %s includes the recovery points up to %s', (text, last) => {
  expect(asOfTime(text)).toBe(Date.parse(last));
});
