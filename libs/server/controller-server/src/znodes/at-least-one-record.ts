import type { MetadataRecord } from '@milena/metadata';

/**
 * Returns the records of a ZooKeeper client's request, or a NoOpRecord if it has none. A controller may have lost its
 * leadership without knowing it. Only a commit proves that a rejection, or a multi of checks alone, was not decided on
 * stale znodes. ZooKeeper logs an error transaction for the same reason.
 */
export function atLeastOneRecord(records: readonly MetadataRecord[]): readonly MetadataRecord[] {
  return records.length > 0 ? records : [{ type: 'NoOpRecord' }];
}
