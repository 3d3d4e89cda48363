import type { ConfigEntry } from '@milena/config-schema';

const PREFIX = 'KAFKA_';
const BITNAMI_PREFIX = 'KAFKA_CFG_';
const SEPARATORS: Readonly<Record<string, string>> = { _: '.', __: '_', ___: '-' };

/**
 * Converts `KAFKA_*` environment variables to config entries. In a name, `_` stands for `.`, `__` for `_` and `___` for
 * `-`, longest run first. The entries are sorted by name, with `KAFKA_CFG_*` last so that they override the variables
 * that a container image sets.
 */
export function environmentEntries(environment: Readonly<Record<string, string | undefined>>): readonly ConfigEntry[] {
  return Object.keys(environment)
    .filter((name) => name.startsWith(PREFIX) && name.length > PREFIX.length)
    .sort()
    .sort((left, right) => Number(left.startsWith(BITNAMI_PREFIX)) - Number(right.startsWith(BITNAMI_PREFIX)))
    .map((name) => ({
      key: keyOfVariable(name),
      text: environment[name] ?? '',
      origin: { source: 'environment', place: `environment ${name}` },
    }));
}

/**
 * The config key for an environment variable: `KAFKA_LOG_SEGMENT_BYTES` and Bitnami's `KAFKA_CFG_LOG_SEGMENT_BYTES`
 * both give `log.segment.bytes`.
 */
export function keyOfVariable(name: string): string {
  return name
    .slice(PREFIX.length)
    .replace(/^CFG_/, '')
    .toLowerCase()
    .replace(/_{1,3}/g, (run) => SEPARATORS[run] ?? run);
}
