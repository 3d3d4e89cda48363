import * as brokers from './areas/brokers.ts';
import * as groups from './areas/groups.ts';
import * as mirror from './areas/mirror.ts';
import * as records from './areas/records.ts';
import * as schemas from './areas/schemas.ts';
import * as settings from './areas/settings.ts';
import * as shareGroups from './areas/share-groups.ts';
import * as tieredStorage from './areas/tiered-storage.ts';
import * as transactions from './areas/transactions.ts';
import * as znodes from './areas/znodes.ts';
import type { StoredCluster } from './stored-cluster.ts';

/**
 * The content of a stored data directory, in the order in which it is written and checked. Archives have these names.
 */
export const AREAS: Record<
  string,
  { write(stored: StoredCluster): Promise<unknown>; check(stored: StoredCluster, written: unknown): Promise<void> }
> = {
  brokers,
  records,
  transactions,
  groups,
  shareGroups,
  znodes,
  schemas,
  mirror,
  settings,
  tieredStorage,
};
