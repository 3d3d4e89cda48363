import type { KeyDefinition } from './key-definition';
import { exactInteger } from './parse-value';

/**
 * Normalizes a valid config value to the form in which Kafka describes it: `007` becomes `7`, and `compact , delete`
 * loses its spaces.
 */
export function normalizeConfigValue(definition: KeyDefinition, text: string): string {
  const trimmed = text.trim();
  switch (definition.type) {
    case 'boolean':
      return trimmed.toLowerCase();
    case 'short':
    case 'int':
    case 'long':
      return String(exactInteger(trimmed));
    case 'double':
      return doubleText(Number(trimmed));
    case 'list':
      return trimmed.replace(/\s*,\s*/g, ',');
    default:
      return trimmed;
  }
}

/**
 * Formats a number as Java formats a double: always with a fraction, and with an exponent below 0.001 and from
 * 10,000,000 upwards.
 */
function doubleText(value: number): string {
  const size = Math.abs(value);
  const [digits = '', exponent] = (
    size === 0 || (size >= 1e-3 && size < 1e7) ? String(value) : value.toExponential()
  ).split('e');
  const fraction = digits.includes('.') ? digits : `${digits}.0`;
  return exponent === undefined ? fraction : `${fraction}E${Number(exponent)}`;
}
