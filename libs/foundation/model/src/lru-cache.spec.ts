import fc from 'fast-check';
import { LruCache } from './lru-cache';

interface Entry {
  readonly key: number;
  readonly weight: number;
}

const weightOf = (entries: readonly Entry[]): number => entries.reduce((sum, { weight }) => sum + weight, 0);

const anyStep = fc.record({
  method: fc.constantFrom('set', 'get', 'peek', 'delete', 'evictWhile'),
  key: fc.nat(6),
  weight: fc.nat(10),
  weightMax: fc.nat(30),
});

describe('LruCache', () => {
  it('evicts the entry that was least recently set or got, and ignores a peek', () => {
    const cache = new LruCache<string, string>(3);
    for (const key of ['a', 'b', 'c']) cache.set(key, key);
    cache.get('a');
    cache.peek('b');
    expect(cache.set('d', 'd')).toEqual(['b']);
    expect([...cache.values()]).toEqual(['c', 'a', 'd']);
  });

  it('retains a value that alone exceeds the weight limit, until the next one', () => {
    const cache = new LruCache<string, number>(Infinity, { of: (value) => value, max: () => 10 });
    cache.set('small', 1);
    expect(cache.set('large', 11)).toEqual([1]);
    expect(cache.set('small', 1)).toEqual([11]);
  });

  it('behaves like a list in the order of use, also when the weight limit changes', () => {
    const property = fc.property(
      fc.integer({ min: 1, max: 5 }),
      fc.array(anyStep, { size: 'medium' }),
      (entriesMax, steps) => {
        let weightMax = 0;
        const cache = new LruCache<number, Entry>(entriesMax, { of: ({ weight }) => weight, max: () => weightMax });
        let list: Entry[] = [];
        for (const { method, key, weight, ...limits } of steps) {
          weightMax = limits.weightMax;
          const found = list.find((each) => each.key === key);
          const others = list.filter((each) => each !== found);
          if (method === 'set') {
            list = [...others, { key, weight }];
            const start = list.findIndex(
              (_, at) => list.length - at <= entriesMax && weightOf(list.slice(at)) <= weightMax,
            );
            expect(cache.set(key, { key, weight })).toEqual(list.splice(0, start < 0 ? others.length : start));
          } else if (method === 'evictWhile') {
            const start = list.findIndex((each) => each.weight >= weight);
            expect(cache.evictWhile((each) => each.weight < weight)).toEqual(
              list.splice(0, start < 0 ? Infinity : start),
            );
          } else if (method === 'delete') {
            cache.delete(key);
            list = others;
          } else {
            expect(cache[method](key)).toEqual(found);
            if (method === 'get' && found !== undefined) list = [...others, found];
          }
          const actual = { values: [...cache.values()], size: cache.size, weight: cache.weight };
          expect(actual).toEqual({ values: list, size: list.length, weight: weightOf(list) });
        }
      },
    );
    fc.assert(property);
  });
});
