/** The largest integer that the specification requires, and the longest delay of a timer. */
const INTEGER_MAX = 2 ** 31 - 1;

/**
 * Reads the value types of OpenTelemetry's environment variables. As the specification requires, an empty value counts
 * as unset, and so does an invalid one, after a warning.
 */
export class OtelReader {
  readonly problems: string[] = [];

  constructor(private readonly environment: Readonly<Record<string, string | undefined>>) {}

  text(name: string): string | undefined {
    return this.environment[name]?.trim() || undefined;
  }

  /** Reads an enum, whose values are case-insensitive. */
  oneOf<Value extends string>(name: string, values: readonly Value[]): Value | undefined {
    const text = this.text(name);
    return text === undefined ? undefined : this.#find(name, text, values);
  }

  /** Reads a comma-separated list of enum values. */
  someOf<Value extends string>(name: string, values: readonly Value[]): readonly Value[] {
    return this.entries(name).flatMap((text) => this.#find(name, text, values) ?? []);
  }

  isTrue(name: string): boolean {
    return this.oneOf(name, ['true', 'false']) === 'true';
  }

  integer(name: string, { min = 0, max = INTEGER_MAX } = {}): number | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
    this.problems.push(`${name}: ${text} is not an integer from ${min} to ${max}`);
    return undefined;
  }

  /** Reads a timeout, for which 0 means no limit. */
  timeoutMs(name: string): number | undefined {
    const value = this.integer(name);
    return value === 0 ? INTEGER_MAX : value;
  }

  /** The parts of a comma-separated list that are not empty. */
  entries(name: string): readonly string[] {
    return (this.text(name) ?? '').split(',').flatMap((entry) => entry.trim() || []);
  }

  /** Checks a list of percent-encoded `key=value`, which the SDK reads itself. The warning omits the secret values. */
  checkPairs(name: string, pair: RegExp, consequence: string): void {
    const index = this.entries(name).findIndex((entry) => !pair.test(entry) || !isPercentEncoded(entry));
    if (index >= 0)
      this.problems.push(`${name}: entry ${index + 1} is not a percent-encoded key=value; ${consequence}`);
  }

  #find<Value extends string>(name: string, text: string, values: readonly Value[]): Value | undefined {
    const value = values.find((each) => each === text.toLowerCase());
    if (value === undefined) this.problems.push(`${name}: ${text} is not one of ${values.join(', ')}`);
    return value;
  }
}

function isPercentEncoded(text: string): boolean {
  try {
    decodeURIComponent(text);
    return true;
  } catch {
    return false;
  }
}
