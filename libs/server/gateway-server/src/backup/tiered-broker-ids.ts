import { failure, success, type Result } from '@milena/model';
import type { GatewayContext } from '../gateway-context';

/** Returns the ids of the unfenced brokers that have tiered storage, in ascending order. Fails if there is none. */
export function tieredBrokerIds(context: GatewayContext): Result<readonly [number, ...number[]]> {
  const metadata = context.metadata();
  if (!metadata.ok) return metadata;
  const brokers = metadata.value.image.brokers().filter(({ fenced, hasRemoteStorage }) => !fenced && hasRemoteStorage);
  const [first, ...others] = brokers.map(({ id }) => id);
  if (first !== undefined) return success([first, ...others]);
  return failure('INVALID_CONFIG', 'backups need a running broker with remote.log.storage.system.enable=true');
}
