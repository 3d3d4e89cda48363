/** The entity types of client quotas. */
export type QuotaEntityType = 'user' | 'client-id' | 'ip';

/**
 * The entity that a quota applies to: a name per entity type, or null for that type's default. `user` and `client-id`
 * can be combined (KIP-546).
 */
export type QuotaEntity = Readonly<Partial<Record<QuotaEntityType, string | null>>>;

/** The quota values of one entity. */
export interface ClientQuota {
  readonly entity: QuotaEntity;
  /** Quota values by Kafka's key, such as `producer_byte_rate` in bytes per second. */
  readonly limits: ReadonlyMap<string, number>;
}

/** The quota entity types, in the order in which Kafka's tools print them. */
export const QUOTA_ENTITY_TYPES: readonly QuotaEntityType[] = ['user', 'client-id', 'ip'];

/** A key for maps, unique per entity. */
export function quotaEntityKey(entity: QuotaEntity): string {
  return JSON.stringify(QUOTA_ENTITY_TYPES.map((type) => (entity[type] === undefined ? 0 : entity[type])));
}

/** A key for maps, unique per quota: an entity with one of Kafka's quota keys. */
export function quotaKey({ entity, key }: { readonly entity: QuotaEntity; readonly key: string }): string {
  return quotaEntityKey(entity) + key;
}

/** An entity as text for messages, such as `user alice and client-id <default>`. */
export function quotaEntityText(entity: QuotaEntity): string {
  return Object.entries(entity)
    .map(([type, name]) => `${type} ${name ?? '<default>'}`)
    .join(' and ');
}
