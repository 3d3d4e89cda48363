import type { Logger } from '../logger';

/** A log line captured by a `RecordingLogger`. */
export interface LogLine {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly message: string;
  /** The fields of the line, including those inherited from parent loggers. */
  readonly facts: Readonly<Record<string, unknown>>;
}

/** A logger that records its lines and those of its child loggers, oldest first. */
export interface RecordingLogger extends Logger {
  readonly lines: readonly LogLine[];
}

function recorder(lines: LogLine[], inherited: Readonly<Record<string, unknown>>): RecordingLogger {
  const at =
    (level: LogLine['level']): Logger['info'] =>
    (message, facts) =>
      void lines.push({ level, message, facts: { ...inherited, ...facts } });
  return {
    lines,
    debug: at('debug'),
    info: at('info'),
    warn: at('warn'),
    error: at('error'),
    child: (facts) => recorder(lines, { ...inherited, ...facts }),
  };
}

/** Creates a logger for tests that assert on log output. */
export function createRecordingLogger(): RecordingLogger {
  return recorder([], {});
}
