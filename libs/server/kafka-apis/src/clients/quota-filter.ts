import type { describeClientQuotas, RequestOf } from '@milena/kafka-protocol';
import { QUOTA_ENTITY_TYPES, type QuotaEntity, type QuotaEntityType } from '@milena/metadata';
import { failure, success, type Failure, type Result } from '@milena/model';

type Request = RequestOf<typeof describeClientQuotas>;
type Component = Request['components'][number];

/** Kafka's ids of the match types in DescribeClientQuotas. */
const EXACT = 0;
const DEFAULT = 1;
const ANY = 2;

/** Returns whether a quota entity matches a DescribeClientQuotas request. */
export type QuotaFilter = (entity: QuotaEntity) => boolean;

/**
 * Builds the filter of a DescribeClientQuotas request. An entity must have every requested component and, if the
 * request is strict, no other. A strict request without components matches nothing.
 */
export function quotaFilter({ components, strict }: Request): Result<QuotaFilter> {
  const wanted = new Map<QuotaEntityType, Component>();
  for (const component of components) {
    const type = QUOTA_ENTITY_TYPES.find((each) => each === component.entityType);
    const rejection = componentError(component, type, wanted);
    if (rejection !== undefined) return { ok: false, error: rejection };
    if (type !== undefined) wanted.set(type, component);
  }
  if (wanted.has('ip') && wanted.size > 1) {
    return failure('INVALID_REQUEST', 'an ip filter cannot be combined with a user or client-id filter');
  }
  return success((entity) => {
    if (strict && Object.keys(entity).length !== wanted.size) return false;
    return [...wanted].every(([type, component]) => matches(entity[type], component));
  });
}

function matches(name: string | null | undefined, { matchType, match }: Component): boolean {
  if (name === undefined) return false;
  return matchType === ANY || name === match;
}

function componentError(
  { entityType, matchType, match }: Component,
  type: QuotaEntityType | undefined,
  wanted: ReadonlyMap<QuotaEntityType, Component>,
): Failure | undefined {
  const reject = (reason: string) => failure('INVALID_REQUEST', reason).error;
  if (entityType === '') return reject('the entity type of a filter component must not be empty');
  if (type === undefined) return failure('UNSUPPORTED_VERSION', `unknown quota entity type '${entityType}'`).error;
  if (wanted.has(type)) return reject(`duplicate entity type ${type} in the filter`);
  if (matchType === EXACT) return match === null ? reject('an exact match requires an entity name') : undefined;
  if (matchType !== DEFAULT && matchType !== ANY) return reject(`unknown match type ${matchType}`);
  return match === null ? undefined : reject('only an exact match may specify an entity name');
}
