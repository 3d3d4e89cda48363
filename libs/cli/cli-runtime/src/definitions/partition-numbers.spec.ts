import { partitionNumber, placement } from './partition-numbers';

describe('partition arguments', () => {
  it('are parsed as partition numbers and replica assignments', () => {
    expect(partitionNumber('7', '--partition')).toBe(7);
    expect(placement('3=1,22,4')).toEqual({ partition: 3, brokerIds: [1, 22, 4] });
  });

  it.each(['', '3=', '=1', '3=1,', '3=a', '3:1', '-1=1'])('%j is rejected with the expected syntax', (text) => {
    expect(() => placement(text)).toThrow('must be partition=broker');
  });

  it('must not be negative', () => {
    expect(() => partitionNumber('-1', '--partition')).toThrow('--partition -1: must be a partition number');
  });
});
