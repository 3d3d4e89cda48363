import { quotaBudgets } from '@milena/security';
import type { BrokerContext } from '../broker-context';

const KEY = 'connection_creation_rate';

/** How long a connection from an address is kept waiting before it is closed, milliseconds; 0 when it is served. */
export type ConnectionQuota = (address: string) => number;

/** Keeps addresses to `connection_creation_rate` (KIP-612), over all listeners together. */
export function createConnectionQuota({
  config,
  platform,
  image,
}: Pick<BrokerContext, 'config' | 'platform' | 'image'>): ConnectionQuota {
  const budgets = quotaBudgets(config.server);
  return (ip) => {
    if (!image().hasClientQuotas) return 0;
    const perSecond = image().clientQuota({ ip }, KEY) ?? image().clientQuota({ ip: null }, KEY);
    if (perSecond === undefined) return 0;
    const limit = { perSecond, sharedBy: ip };
    const nowMs = platform.clock.monotonicMs();
    const delayMs = budgets.spend(limit, 1, nowMs);
    // It does not come to be: the next one finds the budget as it was.
    if (delayMs > 0) budgets.spend(limit, -1, nowMs);
    return delayMs;
  };
}
