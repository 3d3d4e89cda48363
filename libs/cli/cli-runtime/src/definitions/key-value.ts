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
