import type { KeyDefinition, ValueType } from './key-definition';
import { normalizeConfigValue } from './normalize-config-value';

const shown = (type: ValueType, text: string) => {
  const definition: KeyDefinition = { type, scope: 'topic', update: 'cluster-wide', doc: '' };
  return normalizeConfigValue(definition, text);
};

describe('normalizeConfigValue', () => {
  it.each([
    ['boolean', ' TRUE ', 'true'],
    ['int', '+7', '7'],
    ['long', '007', '7'],
    ['long', '9223372036854775807', '9223372036854775807'],
    ['list', ' compact , delete ', 'compact,delete'],
    ['string', ' x ', 'x'],
    ['double', '0.50', '0.5'],
    ['double', '1', '1.0'],
    ['double', '0', '0.0'],
    ['double', '1e-3', '0.001'],
    ['double', '0.0001', '1.0E-4'],
    ['double', '12500000', '1.25E7'],
    ['double', '1.7976931348623157E308', '1.7976931348623157E308'],
  ] as const)('normalizes %s %j as Kafka does', (type, text, value) => {
    expect(shown(type, text)).toBe(value);
  });
});
