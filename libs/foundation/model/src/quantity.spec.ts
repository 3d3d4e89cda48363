import fc from 'fast-check';
import { parseQuantity, quantityText, withoutUnit, type BaseUnit } from './quantity';

describe('quantities', () => {
  it.each<[string, BaseUnit, bigint]>([
    ['7d', 'ms', 604_800_000n],
    ['7d', 'h', 168n],
    ['90min', 'ms', 5_400_000n],
    ['1500ms', 'ms', 1_500n],
    ['1 GiB', 'B', 1_073_741_824n],
    ['500 MB', 'B', 500_000_000n],
    ['1048589 B', 'B', 1_048_589n],
    ['10 MiB/s', 'B/s', 10_485_760n],
    ['-1', 'ms', -1n],
    ['0', 'B', 0n],
    ['9223372036854775807', 'ms', 2n ** 63n - 1n],
  ])('are written as %s in %s', (text, base, value) => {
    expect([parseQuantity(text, base), quantityText(value, base)]).toEqual([value, text]);
  });

  it('survive formatting and parsing exactly', () => {
    const round = fc.tuple(fc.bigInt(0n, 9_999n), fc.constantFrom(1_000n, 1_024n, 60_000n, 86_400_000n, 2n ** 40n));
    const values = fc.oneof(
      fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n),
      round.map(([count, factor]) => count * factor),
    );
    const bases = fc.constantFrom<BaseUnit>('ms', 's', 'min', 'h', 'B', 'B/s');
    fc.assert(fc.property(values, bases, (value, base) => parseQuantity(quantityText(value, base), base) === value));
  });

  it('may have a fraction that gives an integer', () => {
    expect([parseQuantity(' 1.5GiB ', 'B'), parseQuantity('0.1 s', 'ms')]).toEqual([1_610_612_736n, 100n]);
  });

  it.each<[string, BaseUnit]>([
    ['6m', 'ms'],
    ['1 Gb', 'B'],
    ['1 GiB', 'ms'],
    ['7d', 'B'],
    ['1 MiB/s', 'B'],
    ['90min', 'h'],
    ['0.1 KiB', 'B'],
    ['-1d', 'ms'],
    ['9223372036854775808', 'ms'],
    ['8388608 TiB', 'B'],
    ['1 constructor', 'B'],
    ['', 'ms'],
  ])('reject %j in %s', (text, base) => expect(parseQuantity(text, base)).toBeUndefined());

  it('are converted only for the keys that have a unit', () => {
    expect(withoutUnit('retention.ms', '7d')).toEqual({ value: '604800000' });
    expect(withoutUnit('producer_byte_rate', '1MiB')).toEqual({ value: '1048576' });
    expect(withoutUnit('broker.rack', '1d')).toEqual({ value: '1d' });
    expect(withoutUnit('log.cleaner.io.max.bytes.per.second', '1.5E308')).toEqual({ value: '1.5E308' });
    expect(withoutUnit('retention.ms', '6m')).toEqual({
      error: expect.stringMatching(/^retention.ms must be a duration/),
    });
  });
});
