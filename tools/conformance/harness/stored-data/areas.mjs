import * as brokers from './areas/brokers.mjs';
import * as groups from './areas/groups.mjs';
import * as mirror from './areas/mirror.mjs';
import * as records from './areas/records.mjs';
import * as schemas from './areas/schemas.mjs';
import * as settings from './areas/settings.mjs';
import * as shareGroups from './areas/share-groups.mjs';
import * as tieredStorage from './areas/tiered-storage.mjs';
import * as transactions from './areas/transactions.mjs';
import * as znodes from './areas/znodes.mjs';

/**
 * The content of a stored data directory, in the order in which it is written and checked. Archives have these names.
 * @type {Record<string, { write(stored: any): Promise<unknown>, check(stored: any, written: any): Promise<void> }>}
 */
export const AREAS = {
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
