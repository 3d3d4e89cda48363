import {
  apiVersions,
  getTelemetrySubscriptions,
  pushTelemetry,
  type Frame,
  type RequestOf,
  type ResponseInputOf,
} from '@milena/kafka-protocol';
import { SUPPORTED_FEATURES, type SupportedFeature } from '@milena/metadata';
import { errorCode, NO_NODE, type ErrorName } from '@milena/model';
import type { NodeContext } from '../broker-context';
import type { ApiHandler, NodeApiHandler, NodeRequestContext } from '../api-handler';

type Request = RequestOf<typeof apiVersions>;

/** First version in which clients send their software name and version (KIP-511). */
const NAMED_SINCE = 3;
/** What KIP-511 allows as a client's software name and version. */
const SOFTWARE_WORD = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;
const TELEMETRY_APIS: readonly number[] = [getTelemetrySubscriptions.key, pushTelemetry.key];

/**
 * ApiVersions: lists the APIs that have a handler, the features that this broker supports, and the finalized features
 * of the cluster (KIP-584). Kafka lists the APIs for client metrics (KIP-714) only if a plugin receives them; Milena
 * only if a subscription exists.
 */
export const apiVersionsApi: ApiHandler<typeof apiVersions> = {
  api: apiVersions,
  handle(request, context) {
    const { broker, connection, clientTelemetry, sasl } = context;
    const allowed = sasl?.requireNoExchange();
    if (allowed?.ok === false) return { errorCode: errorCode(allowed.error.code), apiKeys: [] };
    const response = apiVersionsResponse(request, context, broker.image().broker(broker.nodeId)?.features ?? []);
    if (response.errorCode === 0)
      clientTelemetry.recordSoftware(connection, request.clientSoftwareName, request.clientSoftwareVersion);
    if (clientTelemetry.hasSubscriptions) return response;
    return { ...response, apiKeys: response.apiKeys.filter(({ apiKey }) => !TELEMETRY_APIS.includes(apiKey)) };
  },
};

/** ApiVersions on the controller listener. */
export const controllerApiVersionsApi: NodeApiHandler<typeof apiVersions> = {
  api: apiVersions,
  handle: (request, context) => apiVersionsResponse(request, context, SUPPORTED_FEATURES),
};

function apiVersionsResponse(
  request: Request,
  { broker, apiVersion, advertisedApis }: NodeRequestContext,
  features: readonly SupportedFeature[],
): ResponseInputOf<typeof apiVersions> {
  const rejection = apiVersion >= NAMED_SINCE && !isNamed(request) ? 'INVALID_REQUEST' : misdirected(request, broker);
  if (rejection !== undefined) return { errorCode: errorCode(rejection), apiKeys: [] };
  const image = broker.image();
  return {
    errorCode: 0,
    apiKeys: advertisedApis,
    supportedFeatures: features.map(({ name, minLevel, maxLevel }) => ({
      name,
      // Before version 4 clients cannot read a range that starts at 0 (KAFKA-17011).
      minVersion: apiVersion < 4 ? Math.max(1, minLevel) : minLevel,
      maxVersion: maxLevel,
    })),
    finalizedFeaturesEpoch: image.provenance.offset,
    finalizedFeatures: image
      .features()
      .filter(([, level]) => level > 0)
      .map(([name, level]) => ({ name, maxVersionLevel: level, minVersionLevel: level })),
  };
}

function isNamed({ clientSoftwareName, clientSoftwareVersion }: Request): boolean {
  return SOFTWARE_WORD.test(clientSoftwareName) && SOFTWARE_WORD.test(clientSoftwareVersion);
}

/**
 * Checks the cluster id and node id that a client expects at this address. On a mismatch the client must bootstrap
 * again.
 */
function misdirected({ clusterId, nodeId }: Request, broker: NodeContext): ErrorName | undefined {
  if (clusterId === null && nodeId === NO_NODE) return undefined;
  if (clusterId === null || nodeId === NO_NODE) return 'INVALID_REQUEST';
  return clusterId === broker.clusterId && nodeId === broker.nodeId ? undefined : 'REBOOTSTRAP_REQUIRED';
}

/**
 * The response to an unsupported version of ApiVersions. It is encoded as version 0, which every client can read, and
 * lists the supported versions of ApiVersions so that the client can retry (KIP-511).
 */
export function unknownVersionResponse(correlationId: number): Frame {
  const { min, max } = apiVersions.versions;
  return apiVersions.encodeResponse(0, correlationId, {
    errorCode: errorCode('UNSUPPORTED_VERSION'),
    apiKeys: [{ apiKey: apiVersions.key, minVersion: min, maxVersion: max }],
  });
}
