import { createQuotaBuckets } from '@milena/security';
import type { BrokerContext } from '../broker-context';

const KEY = 'connection_creation_rate';

/** Returns how many milliseconds to hold a new connection from an IP address before closing it; 0 to accept it. */
export type ConnectionQuota = (address: string) => number;

/** Enforces the per-IP `connection_creation_rate` quota (KIP-612) across all listeners. */
export function createConnectionQuota({
  config,
  platform,
  image,
}: Pick<BrokerContext, 'config' | 'platform' | 'image'>): ConnectionQuota {
  const budgets = createQuotaBuckets(config.server);
  return (ip) => {
    if (!image().hasClientQuotas) return 0;
    const perSecond = image().clientQuota({ ip }, KEY) ?? image().clientQuota({ ip: null }, KEY);
    if (perSecond === undefined) return 0;
    const limit = { perSecond, sharedBy: ip };
    const nowMs = platform.clock.monotonicMs();
    const delayMs = budgets.spend(limit, 1, nowMs);
    // A rejected connection does not count against the quota.
    if (delayMs > 0) budgets.spend(limit, -1, nowMs);
    return delayMs;
  };
}
