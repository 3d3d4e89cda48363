import { int32, int64, int64Clamped, int64Exact, string, uuid } from '../field';
import { defineRecordSchema } from './record-schema';

/** Key of a committed offset in `__consumer_offsets`. The key's version is the record type; 0 and 1 are equivalent. */
export const offsetCommitKey = defineRecordSchema(
  { group: string('0+'), topic: string('0+'), partition: int32('0+') },
  { min: 0, max: 1 },
);

/**
 * A committed offset in `__consumer_offsets`. v1 has its own expiry time; v3 adds the leader epoch (KIP-320); v4 is
 * flexible and adds the topic id (KIP-848). The tags from 10,000 on are Milena's, and Kafka skips them.
 */
export const offsetCommitValue = defineRecordSchema(
  {
    offset: int64Exact('0+'),
    leaderEpoch: int32('3+', { default: -1 }),
    metadata: string('0+'),
    commitTimestamp: int64('0+'),
    expireTimestamp: int64Clamped('1', { default: -1 }),
    topicId: uuid('4+', { tag: 0 }),
    truncationEpoch: int32('4+', { tag: 10_000, default: -1 }),
    taggedExpireTimestamp: int64Clamped('4+', { tag: 10_001, default: -1 }),
  },
  { min: 0, max: 4, flexibleFrom: 4 },
);
