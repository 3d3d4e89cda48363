import { withoutUnit } from '@milena/model';
import { CommandFailure } from '../command-failure';

/** A configuration key and its unparsed value. */
export interface KeyValue {
  readonly name: string;
  readonly value: string;
}

/**
 * Parses `key=value` strings. Throws a CommandFailure that names `place`, the option or argument, if one is malformed.
 */
export function keyValues(texts: readonly string[], place: string): readonly KeyValue[] {
  return texts.map((text) => {
    const split = text.indexOf('=');
    if (split < 1) throw new CommandFailure(2, `${place} ${text}: must be key=value`);
    return { name: text.slice(0, split), value: text.slice(split + 1) };
  });
}

/** Like `keyValues`, for configs and quotas. Converts a value such as `7d` or `1GiB` to a number in the key's unit. */
export function configValues(texts: readonly string[], place: string): readonly KeyValue[] {
  return keyValues(texts, place).map(({ name, value }) => {
    const plain = withoutUnit(name, value);
    if ('error' in plain) throw new CommandFailure(2, `${place} ${name}=${value}: ${plain.error}`);
    return { name, value: plain.value };
  });
}
