import { defineApi } from '../../api';
import { bool, int16, int32, int8List, stringList, uuid } from '../../field';

/**
 * GetTelemetrySubscriptions (71): returns which metrics a client should push, and how often (KIP-714). An empty list
 * means no metrics; a single empty prefix means all.
 */
export const getTelemetrySubscriptions = defineApi({
  key: 71,
  name: 'GetTelemetrySubscriptions',
  versions: { min: 0, max: 0 },
  flexibleSince: 0,
  request: { clientInstanceId: uuid('0+') },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('0+'),
    clientInstanceId: uuid('0+'),
    subscriptionId: int32('0+'),
    acceptedCompressionTypes: int8List('0+'),
    pushIntervalMs: int32('0+'),
    telemetryMaxBytes: int32('0+'),
    deltaTemporality: bool('0+'),
    requestedMetrics: stringList('0+'),
  },
});
