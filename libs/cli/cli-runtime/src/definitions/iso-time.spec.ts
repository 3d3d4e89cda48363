import { isoTime } from './iso-time';

it.each(['2028-02-29', '2026-01-31T23:30:00-05:00', '2026-03-01T00:30:00+01:00'])('accepts %s', (text) => {
  expect(isoTime(text)).toBe(Date.parse(text));
});

it.each(['2026-02-29', '2026-02-31T12:00:00Z', '2026-04-31', '2026-13-01', '1969-12-31', '12'])(
  'rejects %s',
  (text) => {
    expect(isoTime(text)).toBeUndefined();
  },
);
