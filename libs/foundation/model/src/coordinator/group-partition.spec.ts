import { groupPartition } from './group-partition';

describe('groupPartition', () => {
  it.each([
    // The hash codes are 3556498, -1793216381, 0 and Integer.MIN_VALUE.
    ['test', 48],
    ['test-consumer-group', 31],
    ['', 0],
    ['polygenelubricants', 0],
  ])('maps %p to the same partition as Kafka', (groupId, partition) => {
    expect(groupPartition(groupId, { partitionCount: 50, hasLegacyKeyHash: false })).toBe(partition);
  });

  it.each([
    ['test', 48],
    ['test-consumer-group', 17],
  ])('maps %p to the partition in which an early build has stored it', (groupId, partition) => {
    expect(groupPartition(groupId, { partitionCount: 50, hasLegacyKeyHash: true })).toBe(partition);
  });
});
