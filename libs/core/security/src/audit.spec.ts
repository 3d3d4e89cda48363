import { AUDITED_CHARACTERS_MAX, withoutSecrets } from './audit';

const times = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index));

it.each([
  ['one list', { partitions: times(60_000, () => 0) }],
  ['nested lists', { topics: times(300, (index) => ({ name: `${index}`, partitions: times(200, () => 0) })) }],
])('copies little more of a large request with %s than the audit log writes', (_, request) => {
  const text = JSON.stringify(withoutSecrets(request));
  expect(text.length).toBeGreaterThan(AUDITED_CHARACTERS_MAX);
  expect(text.length).toBeLessThan(2 * AUDITED_CHARACTERS_MAX);
  expect(text.slice(0, AUDITED_CHARACTERS_MAX)).toBe(JSON.stringify(request).slice(0, AUDITED_CHARACTERS_MAX));
});
