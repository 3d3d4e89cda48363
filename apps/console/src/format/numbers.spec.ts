import { formatBytes, formatCount, parseInt32, parseInt64 } from './numbers';

describe('numbers', () => {
  it('keeps every digit of a 64-bit number', () => {
    expect(formatCount(2n ** 63n - 1n)).toBe('9,223,372,036,854,775,807');
    expect(parseInt64('Offset', ' 9007199254740993 ')).toBe(9_007_199_254_740_993n);
  });

  it.each([
    [0n, '0 B'],
    [1_023n, '1,023 B'],
    [1_536n, '1.5 KiB'],
    [2n ** 63n - 1n, '8 EiB'],
  ])('shows %d bytes as %s', (bytes, text) => expect(formatBytes(bytes)).toBe(text));

  it.each(['', '1.5', '1e3', '0x10', 'ten'])('rejects %j as an integer', (text) =>
    expect(() => parseInt64('Offset', text)).toThrow('Offset must be a whole number.'),
  );

  it('rejects a number that its field cannot hold', () => {
    expect(() => parseInt64('Offset', '9223372036854775808')).toThrow('Offset is out of range.');
    expect(() => parseInt32('Partition', '2147483648')).toThrow('Partition is out of range.');
  });
});
