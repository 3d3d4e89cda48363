import { configHint, configText, describeTyped, parseConfigValue } from './config-value';

it.each([
  ['retention.ms', '604800000', '7d', ''],
  ['retention.ms', '-1', '-1', ''],
  ['flush.ms', '9223372036854775807', '9223372036854775807', 'no limit'],
  ['segment.bytes', '1073741824', '1 GiB', ''],
  ['max.message.bytes', '1048588', '1048588 B', 'about 1 MiB'],
  ['producer_byte_rate', '0.5', '0.5', ''],
  ['min.insync.replicas', '2', '2', ''],
])('shows %s=%s as %s, and saves it unchanged', (key, value, text, hint) => {
  expect([configText(key, value), configHint(key, value), parseConfigValue(key, text)]).toEqual([text, hint, value]);
});

it('explains what was typed', () => {
  expect(describeTyped('log.retention.hours', '7d')).toBe('168 hours');
  expect(() => parseConfigValue('retention.ms', '6m')).toThrow(/^retention.ms must be a duration such as 7d/);
});
