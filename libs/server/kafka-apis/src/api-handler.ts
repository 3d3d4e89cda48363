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
import type { RejectedBatches } from './records/rejected-batches';
import type { RequestSpan } from './request-span';
import type { SaslSession } from './security/sasl-session';
import type { TopicAutoCreation } from './topics/topic-auto-creation';

/** An API key and the version range that ApiVersions advertises for it. */
export interface AdvertisedApi {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/**
 * The context of one in-flight request on a broker or controller: its sender, its version, and what the handler may
 * use.
 */
export interface NodeRequestContext {
  /** The node that received the request. */
  readonly broker: NodeContext;
  /** The kind of listener that received the request (KIP-919). */
  readonly endpointType: 'broker' | 'controller';
  readonly ports: ApiPorts;
  /** The client's connection, which carries the principal of the request. */
  readonly connection: ClientConnection;
  /**
   * Authorizes operations of the principal. The API's rule in `permissions/` is checked before the handler is called,
   * unless that rule leaves it to the handler.
   */
  readonly access: Access;
  /** The SASL session of the connection; undefined on a listener without SASL. */
  readonly sasl: SaslSession | undefined;
  readonly clientId: string | null;
  readonly apiVersion: number;
  /** The position of the request among the in-flight requests of its connection. */
  readonly turn: Turn;
  readonly advertisedApis: readonly AdvertisedApi[];
  readonly throttle: ClientThrottle;
  /**
   * Whether work that starts now must be charged to the request quota by the code that does it. False until the handler
   * first waits, because the dispatcher charges that time, and always false for an unauthenticated client.
   */
  readonly isWorkUncharged: () => boolean;
  /** The parent span for calls that the request causes; undefined if the request is not traced. */
  readonly trace: TraceContext | undefined;
  /** The root span of the request, for the handler to add attributes; undefined if the request is not traced. */
  readonly span: Pick<RequestSpan, 'describe' | 'resumed'> | undefined;
}

/** The context of one in-flight request on a broker. */
export interface RequestContext extends NodeRequestContext {
  readonly broker: BrokerContext;
  readonly topicAutoCreation: TopicAutoCreation;
  readonly clientTelemetry: ClientTelemetry;
  readonly fetchSessions: FetchSessions;
  readonly rejectedBatches: RejectedBatches;
  readonly disconnectedMembers: DisconnectedMembers;
}

/**
 * The handler of one Kafka API. Expected failures are error codes in the response; an exception closes the connection.
 * If `handle` returns undefined, no response is sent.
 */
export interface ApiHandler<A extends Api = Api, Context extends NodeRequestContext = RequestContext> {
  readonly api: A;
  /**
   * If set, the handler starts while earlier requests of the connection are still in flight. Other handlers wait for
   * the earlier requests and see their effects.
   */
  readonly overlaps?: true;
  handle(
    request: RequestOf<A>,
    context: Context,
  ): Promise<ResponseInputOf<A> | undefined> | ResponseInputOf<A> | undefined;
}

/** A handler that works on a controller as well as on a broker. */
export type NodeApiHandler<A extends Api = Api> = ApiHandler<A, NodeRequestContext>;
