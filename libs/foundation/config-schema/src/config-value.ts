/** Where a config value was set: the kind of source, and the location to show in error messages. */
export interface ConfigOrigin {
  readonly source: 'default' | 'file' | 'environment' | 'command line' | 'topic' | 'broker' | 'dynamic';
  /**
   * For example `server.properties:12`, `environment KAFKA_LOG_DIRS` or `--set`. For an inherited topic config it is
   * the broker config's name, and for a dynamic config `cluster` or `broker`.
   */
  readonly place: string;
  /** Set if a config provider supplied the value or a part of it. */
  readonly isProvided?: true;
}

/** One config entry as the user wrote it, before validation. */
export interface ConfigEntry {
  readonly key: string;
  readonly text: string;
  readonly origin: ConfigOrigin;
}

/** The validated value of a config. */
export interface ConfigValue {
  /**
   * The value as written, trimmed; undefined if the config has no value. It is the only exact form of a long above
   * 2^53.
   */
  readonly text: string | undefined;
  /** The parsed value. A long above 2^53 is clamped to Number.MAX_SAFE_INTEGER. */
  readonly parsed: boolean | number | string | readonly string[] | undefined;
  readonly origin: ConfigOrigin;
}

/** A configuration error or warning, which `problemText` formats as one line for the operator. */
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

/** Formats a problem as one line, such as `server.properties:12: log.segment.bytes: must be ...`. */
export function problemText(problem: ConfigProblem): string {
  const place = problem.origin === undefined ? '' : `${problem.origin.place}: `;
  const isHidden = problem.origin?.isProvided === true && problem.omitsValue !== true;
  return `${place}${problem.key}: ${isHidden ? PROVIDED_VALUE_PROBLEM : problem.message}`;
}
