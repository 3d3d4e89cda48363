import type { Api, RequestOf, ResponseInputOf } from '@milena/kafka-protocol';
import type { TraceContext, Turn } from '@milena/platform';
import type { Access } from '@milena/security';
import type { BrokerContext } from '../broker-context';
import type { ClientConnection } from '../client-connection';
import type { ClientTelemetry } from '../client-metrics/client-telemetry';
import type { ClientThrottle } from '../client-quotas/client-throttle';
import type { DisconnectedMembers } from '../coordinator/disconnected-members';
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

/** One request under way: who sent it in which version, and what may be used to answer it. */
export interface RequestContext {
  readonly broker: BrokerContext;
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
  readonly topicAutoCreation: TopicAutoCreation;
  readonly clientTelemetry: ClientTelemetry;
  readonly fetchSessions: FetchSessions;
  readonly disconnectedMembers: DisconnectedMembers;
  readonly throttle: ClientThrottle;
  /** Parent for what the request causes elsewhere; undefined when tracing is off. */
  readonly trace: TraceContext | undefined;
}

/**
 * How one Kafka API is carried out. Expected failures are error codes in the response; throwing closes the connection.
 * Undefined means that no response is sent.
 */
export interface ApiHandler<A extends Api = Api> {
  readonly api: A;
  /** Begins while requests before it wait for their answers; all others see what those have done. */
  readonly overlaps?: true;
  handle(
    request: RequestOf<A>,
    context: RequestContext,
  ): Promise<ResponseInputOf<A> | undefined> | ResponseInputOf<A> | undefined;
  /** Answer to a version that is advertised but not served; only for an API that has such versions. */
  refuseVersion?(request: RequestOf<A>): ResponseInputOf<A>;
}
