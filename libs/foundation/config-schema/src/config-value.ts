/** Where a value comes from: the words of Kafka's ConfigSource that apply, and the place to show in messages. */
export interface ConfigOrigin {
  readonly source: 'default' | 'file' | 'environment' | 'command line' | 'topic' | 'broker' | 'dynamic';
  /** `server.properties:12`, `environment KAFKA_LOG_DIRS`, `--set`, or the key a topic's value was inherited from, `cluster` or `broker`. */
  readonly place: string;
  /** Set if a config provider supplied the value or a part of it. */
  readonly isProvided?: true;
}

/** One key as somebody wrote it. */
export interface ConfigEntry {
  readonly key: string;
  readonly text: string;
  readonly origin: ConfigOrigin;
}

/** A key's value, checked. */
export interface ConfigValue {
  /** The text as written, trimmed: the only faithful form of a long beyond 2^53. Undefined: the key has no value. */
  readonly text: string | undefined;
  /** The value in its type; a long beyond 2^53 saturates at Number.MAX_SAFE_INTEGER. */
  readonly parsed: boolean | number | string | readonly string[] | undefined;
  readonly origin: ConfigOrigin;
}

/** Something wrong with the configuration, one line for the operator. */
export interface ConfigProblem {
  readonly origin: ConfigOrigin | undefined;
  readonly key: string;
  readonly message: string;
  /** Set if the message contains no part of the value, so that it can be shown for a value from a config provider. */
  readonly omitsValue?: boolean;
}

/** Replaces a message that may quote a value from a config provider, in whatever form. */
const PROVIDED_VALUE_PROBLEM =
  'cannot be used with the value from its config provider; details are hidden because the value may be a secret';

/** `server.properties:12: log.segment.bytes: must be ...`. */
export function problemText(problem: ConfigProblem): string {
  const place = problem.origin === undefined ? '' : `${problem.origin.place}: `;
  const isHidden = problem.origin?.isProvided === true && problem.omitsValue !== true;
  return `${place}${problem.key}: ${isHidden ? PROVIDED_VALUE_PROBLEM : problem.message}`;
}
