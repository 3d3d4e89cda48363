import type { MetadataRecord } from '@milena/metadata';
import type { CallMemory } from '@milena/replicated-state';
import { CONTROLLER_LIMITS } from '../controller-server-options';

const TYPES_OF_CLIENTS: ReadonlySet<string> = new Set<MetadataRecord['type']>([
  'ZookeeperSessionRecord',
  'EndZookeeperSessionRecord',
  'ZnodeTransactionRecord',
]);
/** Bytes of a znode's data that count as one record more. */
const BYTES_PER_RECORD = 512;

/**
 * Changes by ZooKeeper clients, which come by the thousand, are remembered apart from those of brokers and operators, and by
 * the data they keep alive: a znode that is written again and again has one value in the tree and many here.
 */
export function callMemory(records: readonly MetadataRecord[]): CallMemory {
  if (!records.some(({ type }) => TYPES_OF_CLIENTS.has(type))) return { kind: 'metadata', cost: records.length };
  const bytes = records.reduce((sum, record) => sum + dataLength(record), 0);
  // Without the cap, the largest write would evict itself from the recent calls, and a retry would apply it twice.
  const countedBytes = Math.min(bytes, CONTROLLER_LIMITS.znodeChangeBytesMax);
  return { kind: 'znodes', cost: records.length + Math.ceil(countedBytes / BYTES_PER_RECORD) };
}

function dataLength(record: MetadataRecord): number {
  if (record.type !== 'ZnodeTransactionRecord') return 0;
  return record.changes.reduce((sum, change) => sum + ('data' in change ? (change.data?.length ?? 0) : 0), 0);
}
