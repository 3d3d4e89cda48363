import * as brokers from './areas/brokers.ts';
import * as coordinatorKeys from './areas/coordinator-keys.ts';
import * as groups from './areas/groups.ts';
import * as mirror from './areas/mirror.ts';
import * as records from './areas/records.ts';
import * as schemas from './areas/schemas.ts';
import * as settings from './areas/settings.ts';
import * as shareGroups from './areas/share-groups.ts';
import * as tieredStorage from './areas/tiered-storage.ts';
import * as transactions from './areas/transactions.ts';
import * as znodes from './areas/znodes.ts';
import type { Capability } from './archives.ts';
import type { StoredCluster } from './stored-cluster.ts';

interface Area {
  /** Without this, the area is not written. */
  needs?: Capability;
  write: (stored: StoredCluster) => Promise<unknown>;
  /** Runs before the cluster starts on the stored data. */
  prepare?(written: unknown): Promise<void>;
  check(stored: StoredCluster, written: unknown): Promise<void>;
}

/** The content of a stored cluster, in the order in which it is written and checked. Archives have these names. */
export const AREAS: Record<string, Area> = {
  records,
  transactions,
  coordinatorKeys,
  groups,
  shareGroups: { ...shareGroups, needs: 'quorum' },
  znodes: { ...znodes, needs: 'quorum' },
  schemas: { ...schemas, needs: 'schemas' },
  mirror: { ...mirror, needs: 'mirrors' },
  settings,
  tieredStorage: { ...tieredStorage, needs: 'tieredStorage' },
  // Last, so that broker 1 has all other partitions.
  brokers,
};
