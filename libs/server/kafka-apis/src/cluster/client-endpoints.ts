import type { BrokerRegistration, MetadataImage } from '@milena/metadata';
import type { BrokerContext } from '../broker-context';

/** A broker as a client sees it: where it is reached by the listener name the client itself came in on. */
export interface ClientEndpoint {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

type AddressedBroker = Pick<BrokerRegistration, 'id' | 'listeners' | 'rack'>;

/** Endpoint of a broker under a listener name; undefined when it has no such listener. */
export function clientEndpoint(broker: AddressedBroker, listenerName: string): ClientEndpoint | undefined {
  const listener = broker.listeners.find(({ name }) => name === listenerName);
  if (listener === undefined) return undefined;
  return { nodeId: broker.id, host: listener.host, port: listener.port, rack: broker.rack ?? null };
}

/** All brokers that are not fenced and can be reached under a listener name, in order of id. */
export function liveEndpoints(image: MetadataImage, listenerName: string): readonly ClientEndpoint[] {
  return endpointsOf(
    image.brokers().filter(({ fenced }) => !fenced),
    listenerName,
  );
}

/**
 * The brokers that Metadata names: the live ones and those that were lost a moment ago. When none is live, as when the last one
 * stops, all that are registered and this one: librdkafka forgets every address that is not named, and would have nobody left to
 * ask when the cluster is back.
 */
export function namedEndpoints(broker: BrokerContext, listenerName: string): readonly ClientEndpoint[] {
  const { nodeId, config, lostBrokers } = broker;
  const registered = broker.image().brokers();
  const named =
    liveEndpoints(broker.image(), listenerName).length > 0
      ? registered.filter(({ id, fenced }) => !fenced || lostBrokers.has(id))
      : [...registered.filter(({ id }) => id !== nodeId), { ...config, id: nodeId }];
  return endpointsOf(named, listenerName);
}

function endpointsOf(brokers: readonly AddressedBroker[], listenerName: string): readonly ClientEndpoint[] {
  return brokers.flatMap((broker) => clientEndpoint(broker, listenerName) ?? []);
}

/**
 * The node clients are told is the controller: a broker, because controllers have no listener for clients and every
 * broker passes on what the controller decides. This broker when it is live, else the first one; -1 when there is none.
 */
export function controllerForClients(endpoints: readonly ClientEndpoint[], nodeId: number): number {
  if (endpoints.some((endpoint) => endpoint.nodeId === nodeId)) return nodeId;
  return endpoints[0]?.nodeId ?? -1;
}
