import type { QuotaEntity } from '@milena/metadata';

/** The valid values of a quota, which is always positive. Fractions are allowed unless `integerMax` is set. */
export interface QuotaRange {
  /** If set, the quota must be an integer of at most this value. */
  readonly integerMax?: number;
}

const LONG_MAX = 2 ** 63;
const INT_MAX = 2 ** 31 - 1;

/** The quota keys of users and client ids, as in Kafka's QuotaConfigs. */
const CLIENT_KEYS: ReadonlyMap<string, QuotaRange> = new Map([
  ['producer_byte_rate', { integerMax: LONG_MAX }],
  ['consumer_byte_rate', { integerMax: LONG_MAX }],
  ['request_percentage', {}],
  ['controller_mutation_rate', {}],
]);
/** The quota keys of IP addresses. */
const ADDRESS_KEYS: ReadonlyMap<string, QuotaRange> = new Map([['connection_creation_rate', { integerMax: INT_MAX }]]);

/** The quota keys that are valid for an entity; undefined if the combination of entity types is invalid. */
export function quotaKeys(entity: QuotaEntity): ReadonlyMap<string, QuotaRange> | undefined {
  const isClient = entity.user !== undefined || entity['client-id'] !== undefined;
  const isAddress = entity.ip !== undefined;
  if (isClient === isAddress) return undefined;
  return isClient ? CLIENT_KEYS : ADDRESS_KEYS;
}
