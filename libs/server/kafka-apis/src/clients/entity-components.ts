import { QUOTA_ENTITY_TYPES, type QuotaEntity } from '@milena/metadata';

/** Whom a quota is for, as Kafka's messages name it: a null name is the default. */
export function entityComponents(entity: QuotaEntity) {
  return QUOTA_ENTITY_TYPES.flatMap((entityType) => {
    const entityName = entity[entityType];
    return entityName === undefined ? [] : [{ entityType, entityName }];
  });
}
