import {
  quotaEntityOnWire,
  quotaKey,
  type ClientQuotaRecord,
  type MetadataImage,
  type QuotaEntity,
} from '@milena/metadata';
import { addressBytes, failure, NO_OFFSET, success, type Offset, type Result } from '@milena/model';
import type { Decision } from '../decision';
import { quotaKeys, type QuotaRange } from './quota-keys';

/** A quota to set, or to remove when `value` is undefined. */
export interface QuotaAlteration {
  readonly key: string;
  readonly value: number | undefined;
}

/** The quota changes for one entity. They are applied atomically. */
export interface ClientQuotaAlteration {
  readonly entity: QuotaEntity;
  readonly alterations: readonly QuotaAlteration[];
}

/** AlterClientQuotas (KIP-546). */
export interface AlterClientQuotasRequest {
  readonly principal: string;
  readonly entries: readonly ClientQuotaAlteration[];
  readonly validateOnly: boolean;
  readonly timeoutMs: number;
}

/** AlterClientQuotas response: one outcome per entity, in request order. */
export interface AlterClientQuotasResponse {
  readonly outcomes: readonly Result<null>[];
  /** Offset of the last metadata record written for the request; NO_OFFSET if none was written. */
  readonly metadataOffset: Offset;
}

/** Maximum number of quota changes per request. Keeps the atomic batch small enough to replicate. */
const MAX_QUOTA_CHANGES = 10_000;

/** Handles AlterClientQuotas. Entities succeed or fail independently; a duplicate entity is rejected. */
export function alterClientQuotas(
  image: MetadataImage,
  { entries, validateOnly }: AlterClientQuotasRequest,
): Decision<AlterClientQuotasResponse> {
  const names = entries.map(({ entity }) => JSON.stringify(quotaEntityOnWire.toWire(entity)));
  const counts = new Map<string, number>();
  for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
  const isExcessive = entries.reduce((sum, { alterations }) => sum + alterations.length, 0) > MAX_QUOTA_CHANGES;
  const records: ClientQuotaRecord[] = [];
  const outcomes = entries.map((entry, index): Result<null> => {
    if (isExcessive) return failure('POLICY_VIOLATION', `more than ${MAX_QUOTA_CHANGES} quota changes in one request`);
    if ((counts.get(names[index] ?? '') ?? 0) > 1) {
      return failure('INVALID_REQUEST', 'duplicate quota entity in the request');
    }
    const changes = quotaRecords(image, entry);
    if (!changes.ok) return changes;
    records.push(...changes.value);
    return success(null);
  });
  return {
    records: validateOnly ? [] : records,
    respond: (appended) => ({ outcomes, metadataOffset: appended?.lastOffset ?? NO_OFFSET }),
  };
}

/** The records that change the quotas of one entity. Fails with INVALID_REQUEST. */
export function quotaRecords(
  image: MetadataImage,
  { entity, alterations }: ClientQuotaAlteration,
): Result<readonly ClientQuotaRecord[]> {
  const keys = quotaKeys(entity);
  if (keys === undefined)
    return failure('INVALID_REQUEST', 'a quota entity must be a user, a client id, both, or an IP address');
  if (Object.values(entity).includes('')) return failure('INVALID_REQUEST', 'a quota entity name must not be empty');
  if (typeof entity.ip === 'string' && addressBytes(entity.ip) === undefined) {
    return failure('INVALID_REQUEST', `'${entity.ip}' is not a valid IP address`);
  }
  const seen = new Set<string>();
  const records: ClientQuotaRecord[] = [];
  for (const { key, value } of alterations) {
    if (seen.has(key)) return failure('INVALID_REQUEST', `duplicate quota key ${key}`);
    seen.add(key);
    const reason = value === undefined ? undefined : quotaValueError(keys, key, value);
    if (reason !== undefined) return failure('INVALID_REQUEST', `${key}: ${reason}`);
    // Setting a quota that a link has mirrored makes it local, also if its value stays.
    if (image.clientQuota(entity, key) === value && !image.mirroredQuotas.has(quotaKey({ entity, key }))) continue;
    records.push({ type: 'ClientQuotaRecord', entity, key, ...(value === undefined ? {} : { value }) });
  }
  return success(records);
}

function quotaValueError(keys: ReadonlyMap<string, QuotaRange>, key: string, value: number): string | undefined {
  const range = keys.get(key);
  if (range === undefined) return `unknown quota key; this entity type has ${[...keys.keys()].join(', ')}`;
  if (!(value > 0 && value < Infinity)) return `${value} is not a positive finite number`;
  if (range.integerMax === undefined) return undefined;
  return Number.isInteger(value) && value <= range.integerMax
    ? undefined
    : `${value} is not an integer in the allowed range`;
}
