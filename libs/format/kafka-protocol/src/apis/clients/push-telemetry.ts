import { defineApi } from '../../api';
import { bool, bytes, int16, int32, int8, uuid } from '../../field';

/**
 * PushTelemetry (72): sends a client's metrics as OpenTelemetry MetricsData, compressed with one of Kafka's codecs
 * (KIP-714).
 */
export const pushTelemetry = defineApi({
  key: 72,
  name: 'PushTelemetry',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: {
    clientInstanceId: uuid('0+'),
    subscriptionId: int32('0+'),
    terminating: bool('0+'),
    compressionType: int8('0+'),
    metrics: bytes('0+'),
  },
  response: { throttleTimeMs: int32('0+'), errorCode: int16('0+') },
});
