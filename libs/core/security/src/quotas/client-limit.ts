import type { MetadataImage, QuotaEntity } from '@milena/metadata';

/** Quotas of clients, by Kafka's keys: bytes, hundredths of the broker's time, and changed partitions, all a second. */
export type ClientQuotaKey =
  'producer_byte_rate' | 'consumer_byte_rate' | 'request_percentage' | 'controller_mutation_rate';

/** So much of a client id tells budgets apart; thousands of them are remembered. */
const CLIENT_ID_CHARACTERS_MAX = 256;

/** Who sends a request, as quotas tell clients apart. */
export interface QuotaClient {
  readonly user: string;
  readonly clientId: string;
}

/** The limit that holds for a client. */
export interface ClientLimit {
  readonly perSecond: number;
  /** The same for all who share it. */
  readonly sharedBy: string;
}

/**
 * The most specific quota that there is for a client decides (KIP-55): of user and client id, of the user, of the client id; each
 * before its defaults. It is shared by whoever has the names that it tells apart. Undefined when nothing limits the client.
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
