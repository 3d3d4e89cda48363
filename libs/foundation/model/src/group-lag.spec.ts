import { lagByTopic, missedRecords, partitionLag, totalLag, uncommittedPartitions } from './group-lag';
import { topicPartitionName } from './topic-partition';

const log = { logStartOffset: 10, highWatermark: 25 };

it('expects a group to read all partitions of the existing topics that it subscribes to or has committed in', () => {
  const counts = new Map(Object.entries({ orders: 2, retry: 1, other: 1 }));
  const group = { committed: [{ topic: 'orders', partition: 0 }], subscribedTopics: ['retry', 'missing'] };
  const found = uncommittedPartitions(group, (topic) => counts.get(topic));
  expect(found.map(topicPartitionName)).toEqual(['orders-1', 'retry-0']);
});

describe('the lag in a partition', () => {
  it('counts only readable records, and all of them without an offset', () => {
    expect([undefined, 2, 20, 25].map((offset) => partitionLag({ offset }, log))).toEqual([15, 15, 5, 0]);
  });

  it('is unknown without the offsets of the leader', () => {
    expect([20, undefined].map((offset) => partitionLag({ offset }, undefined))).toEqual([undefined, undefined]);
  });

  it('is unknown if the offset is beyond the end, unless the log is empty', () => {
    expect([26, 2n ** 60n].map((offset) => partitionLag({ offset }, log))).toEqual([undefined, undefined]);
    expect(partitionLag({ offset: 26 }, { logStartOffset: 3, highWatermark: 3 })).toBe(0);
  });

  it('is the one that the coordinator of a share group reports', () => {
    expect(partitionLag({ offset: 20, shareLag: 2 }, undefined)).toBe(2);
    expect(partitionLag({ offset: 20, shareLag: -1 }, log)).toBeUndefined();
  });
});

it('counts the records that were deleted before the group reached them', () => {
  expect([undefined, 2, 20].map((offset) => missedRecords({ offset }, log))).toEqual([undefined, 8, 0]);
});

it('has no total lag without partitions, or if the lag of one is unknown', () => {
  expect([[], [3, 4], [3, undefined]].map(totalLag)).toEqual([undefined, 7, undefined]);
  const partitions = [undefined, 1, 2, 3].map((lag, index) => ({ topic: index < 2 ? 'a' : 'b', lag }));
  expect(Object.fromEntries(lagByTopic(partitions))).toStrictEqual({ a: undefined, b: 5 });
});
