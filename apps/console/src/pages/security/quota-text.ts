import type { QuotaEntity } from '@milena/proto/admin/quota';
import { configText } from '../../format/config-value';

/** The unit of each quota key. */
export const QUOTA_UNITS: Readonly<Record<string, string>> = {
  producer_byte_rate: 'bytes per second',
  consumer_byte_rate: 'bytes per second',
  request_percentage: 'percent of one core',
  controller_mutation_rate: 'partitions per second',
  connection_creation_rate: 'connections per second',
};

export type EntityFields = Partial<Omit<QuotaEntity, '$typeName' | '$unknown'>>;

/** The clients that a quota applies to, e.g. `user alice, default client id`. */
export function describeEntity(entity: EntityFields): string {
  const parts = [
    ['user', entity.user, entity.defaultUser],
    ['client id', entity.clientId, entity.defaultClientId],
    ['IP address', entity.ip, entity.defaultIp],
  ] as const;
  return parts
    .map(([noun, name, isDefault]) => (isDefault ? `default ${noun}` : name && `${noun} ${name}`))
    .filter(Boolean)
    .join(', ');
}

/** A limit with its unit. */
export function describeLimit(key: string, limit: number): string {
  const text = configText(key, `${limit}`);
  return text === `${limit}` ? `${limit} ${QUOTA_UNITS[key] ?? ''}` : text;
}
