import { printable } from '@milena/model';
import type { Logger } from '@milena/platform';
import type { KafkaOptions } from '../api/options';

const LEVELS = ['debug', 'info', 'warn', 'error'] as const;

const shown = (_key: string, value: unknown): unknown =>
  value instanceof Error || typeof value === 'bigint' ? String(value) : value;

/**
 * Creates a logger that writes human-readable lines at level `from` and above to stderr, or nothing if `from` is
 * undefined.
 */
export function stderrLogger(from: KafkaOptions['log'], bound: object = {}): Logger {
  const at = (level: (typeof LEVELS)[number]): Logger['info'] => {
    if (from === undefined || LEVELS.indexOf(level) < LEVELS.indexOf(from)) return () => undefined;
    return (message, facts) =>
      void process.stderr.write(
        `milena-kafka ${level}: ${printable(`${message} ${JSON.stringify({ ...bound, ...facts }, shown)}`)}\n`,
      );
  };
  const child = (facts: object): Logger => stderrLogger(from, { ...bound, ...facts });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
}
