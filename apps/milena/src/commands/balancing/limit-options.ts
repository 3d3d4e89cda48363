import { count } from '@milena/cli-runtime';
import { InvalidArgumentError, type Command } from 'commander';
import { byteRate } from '../byte-rate';

/** The options `--throttle`, in bytes per second, and `--max-moves`. */
export interface LimitOptions {
  readonly throttle?: number;
  readonly maxMoves?: number;
}

/** The request fields for the options. */
export function limitFields({ throttle = 0, maxMoves = 0 }: LimitOptions) {
  return { throttleBytesPerSecond: BigInt(throttle), maxConcurrentMoves: maxMoves };
}

/** Adds the options of `LimitOptions`. */
export function addLimitOptions(command: Command): Command {
  return command
    .option(
      '--throttle <bytes per second>',
      'Limit the copying on each broker to this rate, such as 50MiB',
      positiveRate,
    )
    .option('--max-moves <count>', 'Move at most this many partitions at the same time', count);
}

/** The API reads 0 as the default rate, which is not what someone who types `--throttle 0` expects. */
function positiveRate(text: string): number {
  const rate = byteRate(text);
  if (rate === 0) throw new InvalidArgumentError('It must be at least 1.');
  return rate;
}
