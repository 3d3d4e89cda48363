import { describeClientQuotas } from '@milena/kafka-protocol';
import { QUOTA_ENTITY_TYPES, type QuotaEntity } from '@milena/metadata';
import { success } from '@milena/model';
import type { ApiHandler } from '../api-handler';
import { errorFields } from '../error-fields';
import { inKafkaOrder } from './in-kafka-order';
import { quotaFilter } from './quota-filter';

/** DescribeClientQuotas: served from this broker's metadata image. */
export const describeClientQuotasApi: ApiHandler<typeof describeClientQuotas> = {
  api: describeClientQuotas,
  handle(request, { broker }) {
    const filter = quotaFilter(request);
    if (!filter.ok) return { throttleTimeMs: 0, ...errorFields(filter), entries: null };
    const quotas = [...broker.image().clientQuotas()].filter(({ entity }) => filter.value(entity));
    const entries = quotas.map(({ entity, limits }) => ({
      entity: inKafkaOrder(entityComponents(entity)),
      values: [...limits].map(([key, value]) => ({ key, value })),
    }));
    return { throttleTimeMs: 0, ...errorFields(success(null)), entries };
  },
};

/** Converts a quota entity to the component list of the Kafka protocol. A null name means the default entity. */
function entityComponents(entity: QuotaEntity) {
  return QUOTA_ENTITY_TYPES.flatMap((entityType) => {
    const entityName = entity[entityType];
    return entityName === undefined ? [] : [{ entityType, entityName }];
  });
}
