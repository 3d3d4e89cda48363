import type { BrokerRegistration } from '@milena/metadata';
import type { ControllerEvent } from './event-trace';

/** The event `broker failure`. `cause` is how the controller detected the failure. */
export function brokerFailure(
  { id, epoch }: Pick<BrokerRegistration, 'id' | 'epoch'>,
  cause: 'session timeout' | 'missed heartbeats' | 'connection lost' | 'znode deleted',
): ControllerEvent {
  const attributes = { 'milena.broker.id': id, 'milena.broker.epoch': epoch, 'milena.failure.cause': cause };
  return { name: 'broker failure', attributes };
}
