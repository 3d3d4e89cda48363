import { parseQuantity, quantitySyntax, quantityText } from '@milena/model';
import { InvalidArgumentError, Option } from 'commander';

/** 24 days. Node.js fires a timer of more than 2^31 - 1 ms at once. */
const TIMEOUT_MS_MAX = 24 * 86_400_000;

/** Parses a duration such as `30s` to milliseconds. It needs a unit, unless it is 0. */
export function durationMs(text: string): number {
  const ms = Number(parseQuantity(text, 'ms') ?? -1);
  if (ms === 0 || (ms > 0 && Number.isSafeInteger(ms) && /[a-z]/.test(text))) return ms;
  throw new InvalidArgumentError(`It must be ${quantitySyntax('ms')}.`);
}

/** `--timeout`: a duration from 1ms to 24d. The option's value is in milliseconds. */
export function timeoutOption(description: string, defaultMs?: number): Option {
  const option = new Option('--timeout <duration>', description).argParser(timeoutMs);
  return defaultMs === undefined ? option : option.default(defaultMs, quantityText(BigInt(defaultMs), 'ms'));
}

function timeoutMs(text: string): number {
  const ms = durationMs(text);
  if (ms === 0 || ms > TIMEOUT_MS_MAX) throw new InvalidArgumentError('It must be from 1ms to 24d.');
  return ms;
}
