import { remoteStorageBroker } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { GatewayContext } from '../gateway-context';

const NO_TIERED_BROKER = failure(
  'INVALID_CONFIG',
  'backups need a running broker with remote.log.storage.system.enable=true',
);

/** Returns the ids of the unfenced brokers that have tiered storage, in ascending order. Fails if there is none. */
export function tieredBrokerIds(context: GatewayContext): Result<readonly [number, ...number[]]> {
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const brokers = metadata.value.image.brokers().filter(({ fenced, hasRemoteStorage }) => !fenced && hasRemoteStorage);
  const [first, ...others] = brokers.map(({ id }) => id);
  return first === undefined ? NO_TIERED_BROKER : success([first, ...others]);
}

/** Returns the id of the broker that coordinates recovery points. Fails if there is none. */
export function coordinatorId(context: GatewayContext): Result<number> {
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const id = remoteStorageBroker(metadata.value.image);
  return id === undefined ? NO_TIERED_BROKER : success(id);
}
