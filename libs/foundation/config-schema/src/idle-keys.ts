import type { KeyDefinition, UpdateMode } from './key-definition';

/** The part of a `KeyDefinition` that must be given for a config without effect. */
type IdleKey = Omit<KeyDefinition, 'scope' | 'update' | 'doc' | 'idle'> & {
  /** Kafka's update mode for the config, if it differs from the default for the scope. */
  readonly update?: UpdateMode;
};

type IdleDefinition = KeyDefinition & { readonly idle: string };

/**
 * Defines Kafka configs that have no effect in Milena, all for the reason `why`. They are validated, stored and
 * described as in Kafka, so that Kafka's config files and tools work. Passwords are marked sensitive.
 */
export function idleKeys<Key extends string>(
  reason: string,
  keys: Readonly<Record<Key, IdleKey>>,
  scope: KeyDefinition['scope'] = 'broker',
): Readonly<Record<Key, IdleDefinition>> {
  const define = (key: IdleKey): IdleDefinition => ({
    update: scope === 'broker' ? 'read-only' : 'cluster-wide',
    ...key,
    ...(key.type === 'password' && { sensitive: true }),
    scope,
    idle: reason,
    doc: `Has no effect: ${reason}`,
  });
  const defined = Object.entries<IdleKey>(keys).map(([name, key]) => [name, define(key)]);
  return Object.fromEntries(defined) as Readonly<Record<Key, IdleDefinition>>;
}
