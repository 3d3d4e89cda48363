import type { BrokerRegistration } from '@milena/metadata';
import { ZERO_UUID, type Uuid } from '@milena/model';

/** The log directory for a new replica: the broker's only one, or ZERO_UUID to let the broker choose (KIP-858). */
export function defaultDirectory(broker: Pick<BrokerRegistration, 'directoryIds'> | undefined): Uuid {
  const [only, ...others] = broker?.directoryIds ?? [];
  return only !== undefined && others.length === 0 ? only : ZERO_UUID;
}
