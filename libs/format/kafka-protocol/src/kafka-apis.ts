import type { Api } from './api';
import * as apis from './apis';

/** All Kafka APIs that have a schema, in the order of their API keys. */
export const KAFKA_APIS: readonly Api[] = Object.values<Api>(apis).sort((left, right) => left.key - right.key);
