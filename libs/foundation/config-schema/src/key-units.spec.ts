import { unitOfKey } from '@milena/model';
import { CLIENT_METRICS_KEYS, GROUP_CONFIG_KEYS, SERVER_KEYS, TOPIC_KEYS } from './config-tables';
import type { KeyDefinition } from './key-definition';

const BASE_UNITS = { milliseconds: ['ms'], minutes: ['min'], hours: ['h'], bytes: ['B', 'B/s'] };

// The CLI and the console convert `7d` and `1 GiB` by the name of the key alone.
it('names every key after its unit', () => {
  const tables = [SERVER_KEYS, TOPIC_KEYS, GROUP_CONFIG_KEYS, CLIENT_METRICS_KEYS];
  const misnamed = tables
    .flatMap((table) => Object.entries<KeyDefinition>(table))
    .filter(([key, { unit }]) => unit !== undefined && !BASE_UNITS[unit].includes(unitOfKey(key) ?? ''));
  expect(misnamed.map(([key]) => key)).toEqual([]);
});
