import { idleKeys } from '../idle-keys';

/** Kafka topic configs that have no effect in Milena. */
export const TOPIC_IDLE_KEYS = {
  ...idleKeys(
    'Milena does not support tiered storage.',
    {
      'local.retention.bytes': { type: 'long', default: '-2', min: -2, unit: 'bytes' },
      'local.retention.ms': { type: 'long', default: '-2', min: -2, unit: 'milliseconds' },
      'remote.copy.lag.bytes': { type: 'long', default: '-1', min: -1, unit: 'bytes' },
      'remote.copy.lag.ms': { type: 'long', default: '0', min: -1, unit: 'milliseconds' },
      'remote.log.copy.disable': { type: 'boolean', default: 'false' },
      'remote.log.delete.on.disable': { type: 'boolean', default: 'false' },
      'remote.storage.enable': { type: 'boolean', default: 'false', values: ['false'] },
    },
    'topic',
  ),
  ...idleKeys(
    'Milena does not preallocate segment files; they grow as records are appended.',
    { preallocate: { type: 'boolean', default: 'false' } },
    'topic',
  ),
} as const;
