import type { Api, RequestOf, ResponseInputOf } from '@milena/kafka-protocol';
import type { TraceContext, Turn } from '@milena/platform';
import type { Access } from '@milena/security';
import type { BrokerContext, NodeContext } from './broker-context';
import type { ClientConnection } from './client-connection';
import type { ClientTelemetry } from './client-metrics/client-telemetry';
import type { ClientThrottle } from './client-quotas/client-throttle';
import type { DisconnectedMembers } from './groups/disconnected-members';
import type { ApiPorts } from './api-ports';
import type { FetchSessions } from './records/fetch-sessions';
import type { SaslSession } from './security/sasl-session';
import type { TopicAutoCreation } from './topics/topic-auto-creation';

/** An API and the versions of it that are advertised. */
export interface AdvertisedApi {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/** One request in flight at a broker or a controller: who sent it in which version, and what may be used to answer it. */
export interface NodeRequestContext {
  /** The node that received the request. */
  readonly broker: NodeContext;
  /** The kind of listener that received the request (KIP-919). */
  readonly endpointType: 'broker' | 'controller';
  readonly ports: ApiPorts;
  /** Carries the principal on whose behalf everything is done. */
  readonly connection: ClientConnection;
  /** What that principal may do. `permissions/` has asked it before a handler is called, unless it says otherwise. */
  readonly access: Access;
  /** Set on a listener with SASL. */
  readonly sasl: SaslSession | undefined;
  readonly clientId: string | null;
  readonly apiVersion: number;
  /** Its place among the requests of its connection. */
  readonly turn: Turn;
  readonly advertisedApis: readonly AdvertisedApi[];
  readonly throttle: ClientThrottle;
  /** Parent for what the request causes elsewhere; undefined when tracing is off. */
  readonly trace: TraceContext | undefined;
}

/** One request in flight at a broker. */
export interface RequestContext extends NodeRequestContext {
  readonly broker: BrokerContext;
  readonly topicAutoCreation: TopicAutoCreation;
  readonly clientTelemetry: ClientTelemetry;
  readonly fetchSessions: FetchSessions;
  readonly disconnectedMembers: DisconnectedMembers;
}

/**
 * How one Kafka API is carried out. Expected failures are error codes in the response; throwing closes the connection.
 * Undefined means that no response is sent.
 */
export interface ApiHandler<A extends Api = Api, Context extends NodeRequestContext = RequestContext> {
  readonly api: A;
  /** Begins while requests before it wait for their answers; all others see what those have done. */
  readonly overlaps?: true;
  handle(
    request: RequestOf<A>,
    context: Context,
  ): Promise<ResponseInputOf<A> | undefined> | ResponseInputOf<A> | undefined;
  /** Answer to a version that is advertised but not served; only for an API that has such versions. */
  refuseVersion?(request: RequestOf<A>): ResponseInputOf<A>;
}

/** A handler that works on a controller as well as on a broker. */
export type NodeApiHandler<A extends Api = Api> = ApiHandler<A, NodeRequestContext>;
