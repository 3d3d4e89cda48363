import { changeMetadata } from '@milena/broker-lifecycle';
import { alterClientQuotasRpc } from '@milena/cluster-protocol';
import { alterClientQuotas, type RequestOf, type ResponseInputOf } from '@milena/kafka-protocol';
import { QUOTA_ENTITY_TYPES, type QuotaEntity, type QuotaEntityType } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { NodeApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';
import { inKafkaOrder } from './in-kafka-order';

type Entry = RequestOf<typeof alterClientQuotas>['entries'][number];

/** The request has no timeout field, so use Kafka's default request timeout. */
const TIMEOUT_MS = 30_000;

/** AlterClientQuotas: forwarded to the active controller, which returns a result per entity. */
export const alterClientQuotasApi: NodeApiHandler<typeof alterClientQuotas> = {
  api: alterClientQuotas,
  async handle({ entries, validateOnly }, context) {
    const { principal } = context.connection;
    const named = entries.map(({ entity }) => namedEntity(entity));
    const requested = entries.flatMap(({ ops }, index) => {
      const entity = named[index];
      if (entity?.ok !== true) return [];
      return [
        {
          entity: entity.value,
          alterations: ops.map(({ key, value, remove }) => ({ key, value: remove ? undefined : value })),
        },
      ];
    });
    const change = { principal, entries: requested, validateOnly, timeoutMs: TIMEOUT_MS };
    const response = requested.length === 0 ? undefined : await changeMetadata(context, alterClientQuotasRpc, change);
    const decided = response?.ok === true ? response.value.outcomes.values() : undefined;
    // Keyed by entity, so that a duplicate entity gets a single error.
    const results = new Map<string, ResponseInputOf<typeof alterClientQuotas>['entries'][number]>();
    for (const [index, { entity }] of entries.entries()) {
      const rejected = named[index]?.ok === false ? named[index] : undefined;
      const outcome = rejected ?? decided?.next().value ?? response ?? success(null);
      const ordered = inKafkaOrder(entity);
      results.set(JSON.stringify(ordered), { ...errorFields(outcome), entity: ordered });
    }
    return { throttleTimeMs: 0, entries: [...results.values()] };
  },
};

function namedEntity(components: Entry['entity']): Result<QuotaEntity> {
  const entity: Partial<Record<QuotaEntityType, string | null>> = {};
  for (const { entityType, entityName } of components) {
    const type = QUOTA_ENTITY_TYPES.find((each) => each === entityType);
    if (type === undefined) return failure('INVALID_REQUEST', `unknown quota entity type '${entityType}'`);
    entity[type] = entityName;
  }
  return success(entity);
}
