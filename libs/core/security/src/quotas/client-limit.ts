import type { MetadataImage, QuotaEntity } from '@milena/metadata';

/**
 * Kafka's client quota keys. Their units are bytes, percent of broker time, and partition mutations, each per second.
 */
export type ClientQuotaKey =
  'producer_byte_rate' | 'consumer_byte_rate' | 'request_percentage' | 'controller_mutation_rate';

/** Only this many characters of a client id identify its quota bucket, because thousands of buckets are retained. */
const CLIENT_ID_CHARACTERS_MAX = 256;

/** The user and client id by which the quota of a request is selected. */
export interface QuotaClient {
  readonly user: string;
  readonly clientId: string;
}

/** The quota that applies to a client. */
export interface ClientLimit {
  readonly perSecond: number;
  /** The key of the quota bucket. It is equal for all clients that share the quota. */
  readonly sharedBy: string;
}

/**
 * Returns the most specific quota of a client (KIP-55), or undefined if there is none. The order is user and client id,
 * then user, then client id; at each level a specific name precedes the default. Clients share a quota if they have the
 * same values for the parts (user, client id) that its entity has.
 */
export function clientLimit(
  image: MetadataImage,
  { user, clientId }: QuotaClient,
  key: ClientQuotaKey,
): ClientLimit | undefined {
  if (!image.hasClientQuotas) return undefined;
  const entities: readonly QuotaEntity[] = [
    { user, 'client-id': clientId },
    { user, 'client-id': null },
    { user },
    { user: null, 'client-id': clientId },
    { user: null, 'client-id': null },
    { user: null },
    { 'client-id': clientId },
    { 'client-id': null },
  ];
  for (const entity of entities) {
    const perSecond = image.clientQuota(entity, key);
    if (perSecond === undefined) continue;
    const names = [
      entity.user === undefined ? null : user,
      entity['client-id'] === undefined ? null : clientId.slice(0, CLIENT_ID_CHARACTERS_MAX),
    ];
    return { perSecond, sharedBy: JSON.stringify([key, ...names]) };
  }
  return undefined;
}
