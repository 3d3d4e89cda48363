import { LruCache } from '@milena/model';
import type { Logger } from '@milena/platform';

type Facts = Readonly<Record<string, unknown>>;

const MESSAGES_MAX = 50;
const LINES_PER_MESSAGE = 4;
/** With the limits above, all lines together have at most 200,000 characters of facts. */
const FACTS_CHARACTERS_MAX = 1_000;
/** No log line should have such a fact. The lines leave the host, so this is a second line of defence. */
const HIDDEN_FACT = /password|secret|jaas|credential|authorization|^(token|value|data|payload)$/i;

/** One warning or error of the log. */
export interface LoggedWarning {
  /** Milliseconds since the Unix epoch. */
  readonly timeMs: number;
  readonly level: 'warn' | 'error';
  readonly message: string;
  /** The fields of the line as JSON, cut off after 1,000 characters. */
  readonly facts: string;
  /** How often the message had been logged, including this line. */
  readonly occurrence: number;
}

/**
 * Retains the last lines of the most recent warning and error messages, at any log level. Lines are retained per
 * message, so that a repeated warning does not displace the rare one that explains it.
 */
export class RecentWarnings {
  readonly #byMessage = new LruCache<string, readonly LoggedWarning[]>(MESSAGES_MAX);

  constructor(private readonly nowMs: () => number) {}

  /** Returns a logger that writes to `logger` and also retains its warnings and errors. */
  recording(logger: Logger, context: Facts = {}): Logger {
    const retaining = (level: LoggedWarning['level']) => (message: string, facts?: Facts) => {
      logger[level](message, facts);
      this.#retain(level, message, { ...context, ...facts });
    };
    return {
      debug: (message, facts) => logger.debug(message, facts),
      info: (message, facts) => logger.info(message, facts),
      warn: retaining('warn'),
      error: retaining('error'),
      child: (facts) => this.recording(logger.child(facts), { ...context, ...facts }),
    };
  }

  /** Returns the retained lines, oldest first. */
  lines(): readonly LoggedWarning[] {
    return [...this.#byMessage.values()].flat().sort((left, right) => left.timeMs - right.timeMs);
  }

  #retain(level: LoggedWarning['level'], message: string, facts: Facts): void {
    const before = this.#byMessage.get(message) ?? [];
    const occurrence = (before.at(-1)?.occurrence ?? 0) + 1;
    const line = { timeMs: this.nowMs(), level, message, facts: factsText(facts), occurrence };
    this.#byMessage.set(message, [...before, line].slice(-LINES_PER_MESSAGE));
  }
}

function factsText(facts: Facts): string {
  try {
    // A copy through UTF-8 replaces a split surrogate pair, and does not keep a long original alive as a slice does.
    return Buffer.from(JSON.stringify(facts, shownFact).slice(0, FACTS_CHARACTERS_MAX)).toString();
  } catch {
    return '{}'; // The facts have a cycle. Logging must never throw.
  }
}

function shownFact(this: Facts, name: string, value: unknown): unknown {
  // Bytes may be a record or znode data. `value` has already been converted by toJSON, so check the original.
  if (HIDDEN_FACT.test(name) || this[name] instanceof Uint8Array) return '(hidden)';
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  return typeof value === 'bigint' ? `${value}` : value;
}
