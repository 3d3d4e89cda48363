import { countLeading } from './binary-search';

test('countLeading finds every boundary of every short array', () => {
  for (let length = 0; length < 9; length += 1) {
    const items = Array.from({ length }, (_, index) => index);
    const boundaries = [...items, length];
    expect(boundaries.map((boundary) => countLeading(items, (item) => item < boundary))).toEqual(boundaries);
  }
});
