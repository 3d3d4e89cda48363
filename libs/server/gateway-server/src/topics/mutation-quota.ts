import type { ServerConfig } from '@milena/config-schema';
import type { MetadataImage } from '@milena/metadata';
import { failure, success, type Result } from '@milena/model';
import type { Clock } from '@milena/platform';
import { clientLimit, createQuotaBuckets } from '@milena/security';

/**
 * Charges the partitions that a principal creates or deletes to its quota. Fails with THROTTLING_QUOTA_EXCEEDED if the
 * quota is already exceeded, unless the partitions belong to a change that has been made.
 */
export type MutationQuota = (principal: string, partitions: number, change?: 'made') => Result<void>;

/**
 * Enforces `controller_mutation_rate` (KIP-599) for one gateway, as a broker does for current clients. A caller of the admin API
 * has the empty client id.
 */
export function createMutationQuota(server: ServerConfig, clock: Clock, image: () => MetadataImage): MutationQuota {
  const budgets = createQuotaBuckets(server);
  return (principal, partitions, change) => {
    const user = principal.slice(principal.indexOf(':') + 1);
    const limit = clientLimit(image(), { user, clientId: '' }, 'controller_mutation_rate');
    if (limit === undefined) return success(undefined);
    const nowMs = clock.monotonicMs();
    const throttleMs = budgets.spend(limit, 0, nowMs);
    if (throttleMs > 0 && change !== 'made')
      return failure(
        'THROTTLING_QUOTA_EXCEEDED',
        `${principal} has exceeded controller_mutation_rate; retry in ${throttleMs} ms`,
      );
    budgets.spend(limit, partitions, nowMs);
    return success(undefined);
  };
}
