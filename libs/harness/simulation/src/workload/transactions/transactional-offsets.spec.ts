import { createWorld } from '../../world';
import { TransactionalOffsets } from './transactional-offsets';

/** A group in which offset 1 is committed and offset 2 is pending. */
function setUp() {
  const world = createWorld(1);
  const offsets = new TransactionalOffsets(world, 'group');
  offsets.fetched(-1, { isLatest: true });
  offsets.pending(1);
  offsets.ended('committed');
  offsets.pending(2);
  return { offsets, found: () => world.violation?.message };
}

it.each([
  ['committed', 2, true, undefined],
  ['committed', 1, false, undefined],
  ['committed', 1, true, 'group group: offset 1 was returned after 2 was committed'],
  ['aborted', 1, true, undefined],
  ['aborted', 2, false, 'group group: offset 2 was returned, but no transaction committed it'],
] as const)(
  'checks a fetch after the transaction was %s: offset %d, latest %s',
  (outcome, offset, isLatest, message) => {
    const { offsets, found } = setUp();
    offsets.ended(outcome);
    offsets.fetched(offset, { isLatest });
    expect(found()).toBe(message);
  },
);

it('reports a pending offset that is returned', () => {
  const { offsets, found } = setUp();
  offsets.fetched(2, { isLatest: false });
  expect(found()).toMatch('no transaction committed it');
});

it.each([
  ['committed', 'group group: a stable offset was returned while 2 was pending'],
  ['aborted', undefined],
] as const)('checks a stable offset that was returned before the transaction was %s', (outcome, message) => {
  const { offsets, found } = setUp();
  offsets.fetched(1, { isLatest: true });
  offsets.ended(outcome);
  expect(found()).toBe(message);
});
