import type { MetadataRecord } from '@milena/metadata';
import type { CallMemory } from '@milena/replicated-state';
import { CONTROLLER_LIMITS } from '../controller-server-options';

const TYPES_OF_CLIENTS: ReadonlySet<string> = new Set<MetadataRecord['type']>([
  'ZookeeperSessionRecord',
  'EndZookeeperSessionRecord',
  'ZnodeTransactionRecord',
]);
/** The number of znode data bytes that cost as much as one record in the cache of recent calls. */
const BYTES_PER_RECORD = 512;

/**
 * Classifies and weighs a call for the cache of recent calls, which deduplicates retries. ZooKeeper writes are
 * frequent, so they are cached separately from broker and admin operations. Their weight includes their data: a znode
 * that is written repeatedly has one value in the tree, but many in the cache.
 */
export function callMemory(records: readonly MetadataRecord[]): CallMemory {
  const isOfClients = records.some(({ type }) => TYPES_OF_CLIENTS.has(type)) || records.every(isNoOp);
  if (!isOfClients) return { kind: 'metadata', cost: records.length };
  const bytes = records.reduce((sum, record) => sum + dataLength(record), 0);
  // Without the cap, the largest write would evict itself from the recent calls, and a retry would apply it twice.
  const countedBytes = Math.min(bytes, CONTROLLER_LIMITS.znodeChangeBytesMax);
  return { kind: 'znodes', cost: records.length + Math.ceil(countedBytes / BYTES_PER_RECORD) };
}

/** A call whose only record is a NoOpRecord is a rejected request of a ZooKeeper client (`atLeastOneRecord`). */
function isNoOp({ type }: MetadataRecord): boolean {
  return type === 'NoOpRecord';
}

function dataLength(record: MetadataRecord): number {
  if (record.type !== 'ZnodeTransactionRecord') return 0;
  return record.changes.reduce((sum, change) => sum + ('data' in change ? (change.data?.length ?? 0) : 0), 0);
}
