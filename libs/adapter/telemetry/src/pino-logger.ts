import type { Logger } from '@milena/platform';
import { destination, pino, stdSerializers, type Logger as PinoLogger } from 'pino';
import { prettyLine } from './pretty-line';

/** A log level, from the most verbose to errors only. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

const LEVELS: readonly string[] = ['debug', 'info', 'warn', 'error'] satisfies LogLevel[];

/** Parses a log level. Returns `info` if the text is missing or not a level. */
export function logLevel(text: string | undefined): LogLevel {
  return text !== undefined && LEVELS.includes(text) ? (text as LogLevel) : 'info';
}

/** Settings of a process's log. */
export interface LoggerOptions {
  /** Name of the service on every line: `broker`, `controller-quorum`, `milena`. */
  readonly service: string;
  readonly nodeId?: number;
  readonly level: LogLevel;
  /** `--pretty`: write human-readable lines, whatever `format` is. */
  readonly pretty: boolean;
  /** MILENA_LOG_FORMAT: `json` or `pretty`. Default: `pretty` if stderr is a terminal, otherwise `json`. */
  readonly format?: string | undefined;
}

/**
 * Creates a logger that writes to stderr: one JSON object per line (time, level, service, node_id, msg, then the
 * fields), or human-readable lines. Writes are synchronous, so the last line before a crash is not lost. A line that
 * cannot be written is dropped.
 */
export function createLogger({ service, nodeId, level, pretty, format }: LoggerOptions): Logger {
  const write = createStderrWriter();
  const isTerminal = process.stderr.isTTY === true;
  const coloured = isTerminal && process.stderr.hasColors();
  const isPretty = pretty || format === 'pretty' || (isTerminal && format !== 'json');
  const target = { write: isPretty ? (line: string) => write(prettyLine(line, coloured)) : write };
  const options = {
    level,
    base: nodeId === undefined ? { service } : { service, node_id: nodeId },
    timestamp: () => `,"time":"${new Date().toISOString()}"`,
    formatters: { level: (label: string) => ({ level: label }) },
    serializers: { err: stdSerializers.err, error: stdSerializers.err, cause: stdSerializers.err },
  };
  const logger = adapt(pino(options, target));
  if (format && format !== 'json' && format !== 'pretty')
    logger.warn('ignoring MILENA_LOG_FORMAT, which must be json or pretty', { format });
  return logger;
}

/** A closed terminal (EIO), a closed pipe (EPIPE) or a full disk (ENOSPC) under the log must not stop a service. */
function createStderrWriter(): (line: string) => void {
  const open = () => destination({ fd: 2, sync: true });
  let stderr = open();
  return (line) => {
    try {
      stderr.write(line);
    } catch {
      // A destination retains what it failed to write, without a limit. A new one starts empty.
      stderr = open();
    }
  };
}

function adapt(log: PinoLogger): Logger {
  return {
    debug: (message, facts) => log.debug(facts ?? {}, message),
    info: (message, facts) => log.info(facts ?? {}, message),
    warn: (message, facts) => log.warn(facts ?? {}, message),
    error: (message, facts) => log.error(facts ?? {}, message),
    child: (facts) => adapt(log.child(facts)),
  };
}
