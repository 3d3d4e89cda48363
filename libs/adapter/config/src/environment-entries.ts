import type { ConfigEntry } from '@milena/config-schema';

const PREFIX = 'KAFKA_';
const BITNAMI_PREFIX = 'KAFKA_CFG_';
const SEPARATORS: Readonly<Record<string, string>> = { _: '.', __: '_', ___: '-' };

/**
 * The keys of `KAFKA_*` variables: `_` stands for `.`, `__` for `_`, `___` for `-`, the longest run first. The entries are
 * sorted by name, with `KAFKA_CFG_*` last so that those take precedence over what an image sets.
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

/** `KAFKA_LOG_SEGMENT_BYTES`, or as Bitnami's images have it `KAFKA_CFG_LOG_SEGMENT_BYTES` -> `log.segment.bytes`. */
export function keyOfVariable(name: string): string {
  return name
    .slice(PREFIX.length)
    .replace(/^CFG_/, '')
    .toLowerCase()
    .replace(/_{1,3}/g, (run) => SEPARATORS[run] ?? run);
}
