import { interBrokerListener } from '@milena/metadata';
import type { Channel } from '@milena/platform';
import type { ActingController } from './acting-controller';

/** Opens a channel to a broker's inter-broker listener, which the caller closes; undefined if the broker has none. */
export function connectToBroker(
  { latestImage, options }: ActingController,
  brokerId: number,
  purpose: string,
): Channel | undefined {
  const broker = latestImage.broker(brokerId);
  const listener = broker && interBrokerListener(broker, options.config.server.string('inter.broker.listener.name'));
  return listener && options.connector.connect({ host: listener.host, port: listener.port }, purpose);
}
