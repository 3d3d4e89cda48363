import { parseQuantity, quantityText, unitOfKey, withoutUnit } from '@milena/model/quantity';
import { formatBytes, formatCount } from './numbers';

const UNIT_NAMES = { ms: 'ms', s: 'seconds', min: 'minutes', h: 'hours', B: 'bytes', 'B/s': 'bytes per second' };

/** The exact value of a config or a quota in a readable unit, e.g. `7d` for `retention.ms=604800000`. */
export function configText(key: string, value: string): string {
  const unit = unitOfKey(key);
  const amount = unit && /^\d+$/.test(value) ? parseQuantity(value, unit) : undefined;
  return unit === undefined || amount === undefined ? value : quantityText(amount, unit);
}

/** Explains a value that `configText` cannot shorten, e.g. `about 1 MiB`; empty for other values. */
export function configHint(key: string, value: string): string {
  if (value === '9223372036854775807') return 'no limit';
  return /^\d{4,} B$/.test(configText(key, value)) ? `about ${formatBytes(Number(value))}` : '';
}

/** Converts what the user typed to the value that Kafka expects. Throws an error that names the key. */
export function parseConfigValue(key: string, text: string): string {
  const plain = withoutUnit(key, text);
  if ('error' in plain) throw new Error(`${plain.error}.`);
  return plain.value;
}

/** What the text of a field means, e.g. `604,800,000 ms` for `7d`, or why it is invalid; empty without a unit. */
export function describeTyped(key: string, text: string): string {
  const unit = unitOfKey(key);
  const plain = withoutUnit(key, text);
  if ('error' in plain) return plain.error;
  return unit !== undefined && /^\d+$/.test(plain.value)
    ? `${formatCount(BigInt(plain.value))} ${UNIT_NAMES[unit]}`
    : '';
}
