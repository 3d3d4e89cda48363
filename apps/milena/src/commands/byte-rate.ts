import { parseQuantity, quantitySyntax } from '@milena/model';
import { InvalidArgumentError } from 'commander';

/** Parses an option such as `10MiB`, `10MiB/s` or `10485760` into bytes per second. */
export function byteRate(text: string): number {
  const rate = Number(parseQuantity(text, 'B/s') ?? -1);
  if (rate < 0 || !Number.isSafeInteger(rate)) throw new InvalidArgumentError(`It must be ${quantitySyntax('B/s')}.`);
  return rate;
}
