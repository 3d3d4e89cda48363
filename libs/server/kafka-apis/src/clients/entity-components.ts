import { QUOTA_ENTITY_TYPES, type QuotaEntity } from '@milena/metadata';

/** Converts a quota entity to the component list of the Kafka protocol. A null name means the default entity. */
export function entityComponents(entity: QuotaEntity) {
  return QUOTA_ENTITY_TYPES.flatMap((entityType) => {
    const entityName = entity[entityType];
    return entityName === undefined ? [] : [{ entityType, entityName }];
  });
}
