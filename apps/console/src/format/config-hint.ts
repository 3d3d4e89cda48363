import { formatBytes, formatMeasure } from './numbers';

const TIME_UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1_000],
] as const;

/** A config value in a readable unit, e.g. `7 d` for `retention.ms=604800000`; empty if the value needs none. */
export function configHint(key: string, value: string): string {
  if (!/^\d{4,19}$/.test(value)) return '';
  if (value === '9223372036854775807') return 'no limit';
  const amount = Number(value);
  if (/\.bytes(\.|$)/.test(key)) return amount < 1024 ? '' : formatBytes(amount);
  const [unit, unitMs] = TIME_UNITS.find(([, each]) => amount >= each) ?? ['ms', 1];
  return key.endsWith('.ms') ? `${formatMeasure(amount / unitMs)} ${unit}` : '';
}
