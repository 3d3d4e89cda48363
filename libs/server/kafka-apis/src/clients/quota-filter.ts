import type { describeClientQuotas, RequestOf } from '@milena/kafka-protocol';
import { QUOTA_ENTITY_TYPES, type QuotaEntity, type QuotaEntityType } from '@milena/metadata';
import { failure, success, type Failure, type Result } from '@milena/model';

type Request = RequestOf<typeof describeClientQuotas>;
type Component = Request['components'][number];

/** Kafka's numbers of ways to match a name. */
const [EXACT, DEFAULT, ANY] = [0, 1, 2];

/** Says whether an entity is among those asked for. */
export type QuotaFilter = (entity: QuotaEntity) => boolean;

/**
 * What a DescribeClientQuotas request asks for. Entities must have every component that is named, and when it is strict no
 * other; a strict request without components matches nobody.
 */
export function quotaFilter({ components, strict }: Request): Result<QuotaFilter> {
  const wanted = new Map<QuotaEntityType, Component>();
  for (const component of components) {
    const type = QUOTA_ENTITY_TYPES.find((each) => each === component.entityType);
    const refusal = refusalOf(component, type, wanted);
    if (refusal !== undefined) return { ok: false, error: refusal };
    if (type !== undefined) wanted.set(type, component);
  }
  if (wanted.has('ip') && wanted.size > 1) {
    return failure('INVALID_REQUEST', 'an address stands alone, without a user or a client id');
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

function refusalOf(
  { entityType, matchType, match }: Component,
  type: QuotaEntityType | undefined,
  wanted: ReadonlyMap<QuotaEntityType, Component>,
): Failure | undefined {
  const refuse = (why: string) => failure('INVALID_REQUEST', why).error;
  if (entityType === '') return refuse('a component has a type');
  if (type === undefined) return failure('UNSUPPORTED_VERSION', `there are no quotas of '${entityType}'`).error;
  if (wanted.has(type)) return refuse(`${type} is named twice`);
  if (matchType === EXACT) return match === null ? refuse('an exact match has a name') : undefined;
  if (matchType !== DEFAULT && matchType !== ANY) return refuse(`there is no match type ${matchType}`);
  return match === null ? undefined : refuse('only an exact match has a name');
}
