import { ByteReader } from '@milena/bytes';
import {
  apiVersions,
  includesVersion,
  readRequestHeader,
  type Frame,
  type RequestHeader,
} from '@milena/kafka-protocol';
import { Authorizer } from '@milena/security';
import type { BrokerContext } from '../broker-context';
import { ClientTelemetry } from '../client-metrics/client-telemetry';
import { ClientThrottle } from '../client-quotas/client-throttle';
import { DisconnectedMembers } from '../coordinator/disconnected-members';
import type { RequestHandler } from '../request-handler';
import type { ApiHandler, RequestContext } from './api-handler';
import type { ApiPorts } from './api-ports';
import { API_HANDLERS } from './api-handlers';
import { unknownVersionResponse } from './cluster/api-versions';
import { CloseConnection } from './close-connection';
import { guarded } from './permissions/guarded';
import { createRequestMetrics } from './request-metrics';
import { requestSpan } from './request-span';
import { FetchSessions } from './records/fetch-sessions';
import { createSaslSessions } from './security/sasl-session';
import { createTopicAutoCreation } from './topics/topic-auto-creation';

const ADVERTISED_APIS = API_HANDLERS.map(({ api: { key, versions } }) => ({
  apiKey: key,
  minVersion: versions.min,
  maxVersion: versions.max,
}));

/**
 * Dispatches Kafka requests to the API handlers. The promise rejects, and the connection is closed, when the bytes are
 * malformed, when the API or its version is not among those advertised (the form of an answer would be a guess), and
 * when a handler says so. An unknown version of ApiVersions is answered in the form of version 0 (KIP-511).
 */
export function createApiHandler(broker: BrokerContext, ports: ApiPorts): RequestHandler {
  const handlers = new Map(API_HANDLERS.map((handler) => [handler.api.key, guarded(handler)]));
  const { meter, clock } = broker.platform;
  const throttle = new ClientThrottle(broker);
  const shared = {
    broker,
    ports,
    throttle,
    advertisedApis: ADVERTISED_APIS,
    topicAutoCreation: createTopicAutoCreation(broker),
    fetchSessions: new FetchSessions(
      broker.platform,
      broker.config.server.number('max.incremental.fetch.session.cache.slots'),
    ),
    disconnectedMembers: new DisconnectedMembers(
      broker.platform.timers,
      broker.config.server.number('group.disconnected.member.timeout.ms'),
    ),
    clientTelemetry: new ClientTelemetry(broker),
  };
  const measure = createRequestMetrics(meter);
  const authorizer = new Authorizer(broker.config.server, (event) => ports.audit?.(event));
  const sessionOf = createSaslSessions(broker, ports);

  return async (frame, accepted, turn) => {
    const sasl = sessionOf(accepted);
    if (sasl?.expectsBareMessage === true)
      return sasl.step(frame).then((step) => (step.ok ? [step.value.authBytes] : undefined));
    const reader = new ByteReader(frame);
    const header = readRequestHeader(reader);
    const handler = handlers.get(header.apiKey);
    if (handler === undefined || !includesVersion(handler.api.versions, header.apiVersion)) {
      if (header.apiKey === apiVersions.key) return unknownVersionResponse(header.correlationId);
      throw new CloseConnection(`api ${header.apiKey} version ${header.apiVersion} is not served`);
    }
    if (handler.overlaps !== true) await turn.comes();
    const connection = sasl?.connectionFor(header.apiKey) ?? accepted;
    const pause = throttle.before(handler.api, { connection, clientId: header.clientId });
    if (pause !== undefined) await pause;
    const startedMs = clock.monotonicMs();
    const access = authorizer.access(broker.image(), connection, handler.api.name);
    try {
      return await carryOut(handler, { header, reader }, shared, { connection, turn, access, sasl });
    } finally {
      measure(handler.api, header.apiVersion, clock.monotonicMs() - startedMs);
    }
  };
}

type OfConnection = 'connection' | 'turn' | 'access' | 'sasl';

async function carryOut(
  handler: ApiHandler,
  { header, reader }: { readonly header: RequestHeader; readonly reader: ByteReader },
  shared: Omit<RequestContext, OfConnection | 'clientId' | 'apiVersion' | 'trace'>,
  { connection, turn, access, sasl }: Pick<RequestContext, OfConnection>,
): Promise<Frame | undefined> {
  const { api } = handler;
  const { broker, throttle } = shared;
  const { clock, tracer } = broker.platform;
  const { apiVersion, clientId, correlationId } = header;
  const beganMs = clock.monotonicMs();
  const request = api.decodeRequest(reader, apiVersion);
  const span = requestSpan(tracer, api, header, connection);
  const context: RequestContext = {
    ...shared,
    connection,
    access,
    sasl,
    clientId,
    apiVersion,
    turn,
    trace: span?.context,
  };
  // Strangers are all one user and may name any client id: they would spend the quotas of others.
  const isCounted = sasl?.isStranger !== true;
  let problem: string | undefined;
  try {
    const isServed = apiVersion >= api.servedSince;
    const answering = isServed ? handler.handle(request, context) : handler.refuseVersion?.(request);
    const workMs = clock.monotonicMs() - beganMs;
    const response = await answering;
    const requestBytes = reader.buffer.length;
    const throttleTimeMs = isCounted
      ? throttle.after(api, { connection, clientId, requestBytes, response, workMs })
      : 0;
    if (response === undefined) return undefined;
    return api.encodeResponse(
      apiVersion,
      correlationId,
      throttleTimeMs > 0 ? { ...response, throttleTimeMs } : response,
    );
  } catch (error) {
    problem = error instanceof Error ? error.message : String(error);
    throw error;
  } finally {
    span?.end(problem);
  }
}
