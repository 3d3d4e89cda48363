import type { ListenerConfig } from '@milena/config';
import type { BrokerListener } from '@milena/metadata';

/** The advertised listeners that a broker registers. The inter-broker listener comes last: see `interBrokerListener`. */
export function brokerListeners({ clients, peer }: ListenerConfig): readonly BrokerListener[] {
  const listeners = peer === undefined ? clients : [...clients.filter((listener) => listener !== peer), peer];
  return listeners.map(({ name, advertised, securityProtocol }) => ({ name, ...advertised, securityProtocol }));
}
