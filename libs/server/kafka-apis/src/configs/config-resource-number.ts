import type { ConfigResourceType } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';

/** Kafka's ids of the supported config resource types (ConfigResource.Type). */
export const CONFIG_RESOURCE_NUMBERS: Readonly<Record<ConfigResourceType, number>> = {
  TOPIC: 2,
  BROKER: 4,
  CLIENT_METRICS: 16,
  GROUP: 32,
};

/** Kafka's id of the BROKER_LOGGER resource, which is not stored in the metadata log. */
export const BROKER_LOGGER = 8;

const TYPES = new Map(
  Object.entries(CONFIG_RESOURCE_NUMBERS).map(([type, number]) => [number, type as ConfigResourceType]),
);

/** The config resource type with the given Kafka id; INVALID_REQUEST if the type is not supported. */
export function configurableType(resourceType: number): Result<ConfigResourceType> {
  const type = TYPES.get(resourceType);
  if (type !== undefined) return success(type);
  return failure('INVALID_REQUEST', `unsupported config resource type ${resourceType}`);
}
