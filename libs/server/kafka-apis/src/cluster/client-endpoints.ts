import type { BrokerRegistration, MetadataImage } from '@milena/metadata';
import type { BrokerContext } from '../broker-context';

/** A broker's advertised endpoint on the listener through which the client is connected. */
export interface ClientEndpoint {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
  readonly rack: string | null;
}

type AddressedBroker = Pick<BrokerRegistration, 'id' | 'listeners' | 'rack'>;

/** A broker's endpoint on the given listener; undefined if the broker has no such listener. */
export function clientEndpoint(broker: AddressedBroker, listenerName: string): ClientEndpoint | undefined {
  const listener = broker.listeners.find(({ name }) => name === listenerName);
  if (listener === undefined) return undefined;
  return { nodeId: broker.id, host: listener.host, port: listener.port, rack: broker.rack ?? null };
}

/** The endpoints of all unfenced brokers that have the given listener, ordered by broker id. */
export function liveEndpoints(image: MetadataImage, listenerName: string): readonly ClientEndpoint[] {
  return endpointsOf(
    image.brokers().filter(({ fenced }) => !fenced),
    listenerName,
  );
}

/**
 * The brokers listed in a Metadata response: the unfenced ones and those fenced very recently. If none is unfenced, as
 * when the last broker stops, lists all registered brokers and this one: librdkafka forgets every broker that is not
 * listed, and could not reconnect when the cluster is back.
 */
export function metadataEndpoints(broker: BrokerContext, listenerName: string): readonly ClientEndpoint[] {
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
 * The controller id reported to clients. It names a broker, because clients do not connect to controllers and every
 * broker forwards admin requests: this broker if it is unfenced, otherwise the first one, or -1 if there is none.
 */
export function controllerForClients(endpoints: readonly ClientEndpoint[], nodeId: number): number {
  if (endpoints.some((endpoint) => endpoint.nodeId === nodeId)) return nodeId;
  return endpoints[0]?.nodeId ?? -1;
}
