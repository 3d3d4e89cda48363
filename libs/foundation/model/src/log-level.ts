/**
 * The log levels, most verbose first. They are Kafka's (KIP-412). Milena writes lines at `debug`, `info`, `warn` and
 * `error` only.
 */
export const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error', 'fatal'] as const;

/** The least severe level that a node logs: one of `LOG_LEVELS`. */
export type LogLevel = (typeof LOG_LEVELS)[number];

/** Parses a log level in any case. Returns undefined if the text is not a level. */
export function parseLogLevel(text: string): LogLevel | undefined {
  return LOG_LEVELS.find((level) => level === text.toLowerCase());
}
