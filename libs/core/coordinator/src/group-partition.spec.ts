import { groupPartition } from './group-partition';

describe('groupPartition', () => {
  it.each([
    // The hash codes are 3556498, -1793216381, 0 and Integer.MIN_VALUE.
    ['test', 48],
    ['test-consumer-group', 31],
    ['', 0],
    ['polygenelubricants', 0],
  ])('maps %p to the same partition as Kafka', (groupId, partition) => {
    expect(groupPartition(groupId, 50)).toBe(partition);
  });
});
