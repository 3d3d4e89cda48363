import { defineApi } from '../../api';
import { array, bool, bytes, int16, int32, int32List, int64, string } from '../../field';

/** Maximum number of partitions with `tiering` in one DescribeLogDirs response. Further partitions lack the field. */
export const TIERING_PARTITIONS_MAX = 1_000;

/**
 * DescribeLogDirs (35): lists a broker's log directories and their replicas (KIP-113); null topics means all. v2
 * flexible; v3 top-level error code; v4 total and usable bytes of the volume (KIP-827); v5 cordoned log directories
 * (KIP-1066).
 * `includeTiering` and `tiering` are Milena's own fields, for `milena topic describe`: on request, the leader of a tiered
 * partition adds a serialized `milena.admin.v1.PartitionTiering`.
 */
export const describeLogDirs = defineApi({
  key: 35,
  name: 'DescribeLogDirs',
  versions: { min: 1, max: 5 },
  flexibleSince: 2,
  request: {
    topics: array('0+', { topic: string('0+'), partitions: int32List('0+') }, { nullable: '0+' }),
    includeTiering: bool('2+', { tag: 10_000 }),
  },
  response: {
    throttleTimeMs: int32('0+'),
    errorCode: int16('3+'),
    results: array('0+', {
      errorCode: int16('0+'),
      logDir: string('0+'),
      topics: array('0+', {
        name: string('0+'),
        partitions: array('0+', {
          partitionIndex: int32('0+'),
          partitionSize: int64('0+'),
          offsetLag: int64('0+'),
          isFutureKey: bool('0+'),
          tiering: bytes('2+', { tag: 10_000 }),
        }),
      }),
      totalBytes: int64('4+', { default: -1 }),
      usableBytes: int64('4+', { default: -1 }),
      isCordoned: bool('5+'),
    }),
  },
});
