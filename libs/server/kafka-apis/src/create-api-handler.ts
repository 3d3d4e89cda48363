import type { BrokerContext } from './broker-context';
import { ClientTelemetry } from './client-metrics/client-telemetry';
import { DisconnectedMembers } from './groups/disconnected-members';
import type { RequestHandler } from './request-handler';
import { API_HANDLERS } from './api-handlers';
import type { ApiPorts } from './api-ports';
import { createApiDispatcher } from './create-api-dispatcher';
import { FetchSessions } from './records/fetch-sessions';
import { RejectedBatches } from './records/rejected-batches';
import { createTopicAutoCreation } from './topics/topic-auto-creation';

/**
 * Creates the handler for all Kafka APIs of a broker. See `createApiDispatcher` for when a request closes its
 * connection.
 */
export function createApiHandler(broker: BrokerContext, ports: ApiPorts): RequestHandler {
  const { throttle } = broker;
  return createApiDispatcher(API_HANDLERS, {
    broker,
    endpointType: 'broker',
    ports,
    throttle,
    topicAutoCreation: createTopicAutoCreation(broker, throttle),
    fetchSessions: new FetchSessions(
      broker.platform,
      broker.config.server.number('max.incremental.fetch.session.cache.slots'),
    ),
    rejectedBatches: new RejectedBatches(),
    disconnectedMembers: new DisconnectedMembers(
      broker.platform.timers,
      broker.config.server.number('group.disconnected.member.timeout.ms'),
    ),
    clientTelemetry: new ClientTelemetry(broker),
  });
}
