import { clampOffset } from './group-offsets';

const log = { logStartOffset: 10, highWatermark: 25 };

it('resets a group to the nearest readable offset', () => {
  expect([-3, 0, 17, 26, Infinity].map((wanted) => clampOffset(wanted, log))).toEqual([10, 10, 17, 25, 25]);
});
