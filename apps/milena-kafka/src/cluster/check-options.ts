import { nearestKey } from '@milena/config-schema';
import type { KafkaOptions } from '../api/options';

const BROKERS_MAX = 9;

/** Throws for a misspelt option, which would else do nothing without a word: not every caller has a compiler. */
export function checkNames<Options extends object>(
  given: Options,
  known: readonly (keyof Options & string)[],
  of: string,
): void {
  if (typeof given !== 'object' || given === null) throw new Error(`${of} must be an object of ${known.join(', ')}`);
  const unknown = Object.keys(given).find((name) => !known.some((each) => each === name));
  if (unknown === undefined) return;
  const nearest = nearestKey(unknown, known);
  throw new Error(
    `${of} has no ${unknown}; ${nearest === undefined ? `it has ${known.join(', ')}` : `did you mean ${nearest}?`}`,
  );
}

/** Throws unless a number is left out or whole and in its range. */
export function checkWhole(name: string, value: number | undefined, [min, max]: readonly [number, number]): void {
  if (value === undefined || (Number.isInteger(value) && value >= min && value <= max)) return;
  throw new Error(`${name} must be a whole number from ${min} to ${max}, is ${JSON.stringify(value)}`);
}

/** Throws with the first thing that is wrong; keys and topics are checked where they are used. */
export function checkOptions(options: KafkaOptions): void {
  checkNames(
    options,
    ['topics', 'brokers', 'port', 'dataDir', 'config', 'env', 'developmentDefaults', 'log'],
    'a Kafka',
  );
  checkWhole('brokers', options.brokers, [1, BROKERS_MAX]);
  if (!['debug', 'info', 'warn', 'error'].includes(options.log ?? 'warn'))
    throw new Error('log is debug, info, warn or error');
  checkWhole('port', options.port, [0, 65_535]);
}
