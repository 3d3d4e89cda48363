/** A structured logger. Messages are constant lower-case strings, and variable data goes into the `facts` fields. */
export interface Logger {
  debug(message: string, facts?: Readonly<Record<string, unknown>>): void;
  /** Logs a state change that matters to an operator. */
  info(message: string, facts?: Readonly<Record<string, unknown>>): void;
  warn(message: string, facts?: Readonly<Record<string, unknown>>): void;
  error(message: string, facts?: Readonly<Record<string, unknown>>): void;
  /** Returns a logger that adds `facts` to every line. */
  child(facts: Readonly<Record<string, unknown>>): Logger;
}

/** A logger that writes nothing. */
export const silentLogger: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  child: () => silentLogger,
};
