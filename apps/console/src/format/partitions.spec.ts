import { formatPartitions, parsePartitions } from './partitions';

describe('a list of partitions', () => {
  it('is shown with ranges', () => {
    expect(formatPartitions([0, 1, 2, 3, 5, 7, 8])).toBe('0–3, 5, 7, 8');
  });

  it('is empty, which selects all partitions, only if the text is blank', () => {
    expect(parsePartitions(' ')).toEqual([]);
    expect(parsePartitions('3, 0')).toEqual([3, 0]);
    for (const text of [',', '1,', '1-3', 'x']) expect(() => parsePartitions(text)).toThrow('whole number');
  });
});
