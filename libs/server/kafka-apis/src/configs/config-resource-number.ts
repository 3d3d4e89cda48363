import type { ConfigResourceType } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';

/** Kafka's numbers of what carries configuration here (ConfigResource.Type). */
export const CONFIG_RESOURCE_NUMBERS: Readonly<Record<ConfigResourceType, number>> = {
  TOPIC: 2,
  BROKER: 4,
  CLIENT_METRICS: 16,
  GROUP: 32,
};

const TYPES = new Map(
  Object.entries(CONFIG_RESOURCE_NUMBERS).map(([type, number]) => [number, type as ConfigResourceType]),
);

/** The kind of a resource by Kafka's number; INVALID_REQUEST for kinds that carry no configuration here. */
export function configurableType(resourceType: number): Result<ConfigResourceType> {
  const type = TYPES.get(resourceType);
  if (type !== undefined) return success(type);
  return failure('INVALID_REQUEST', `resources of type ${resourceType} carry no configuration here`);
}
