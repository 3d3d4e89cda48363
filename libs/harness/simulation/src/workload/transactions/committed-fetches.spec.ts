import { createWorld } from '../../world';
import { CommittedFetches } from './committed-fetches';
import type { FetchedTransactions } from './read-committed';

/** Producer 1 aborts offset 0, producer 2 commits offset 1, producer 1 commits offset 4. All in leader epoch 7. */
const LOG = ([[1], [2], [1, 'abort'], [2, 'commit'], [1], [1, 'commit']] as const).map(
  ([producerId, marker], offset) => ({ offset, producerId, marker, leaderEpoch: 7 }),
);

function check(fetch: Partial<FetchedTransactions>): string | undefined {
  const world = createWorld(1);
  const fetches = new CommittedFetches(world, 'topic-0');
  const { fetchOffset = 0, nextOffset = 0 } = fetch;
  const batches = LOG.slice(fetchOffset, nextOffset);
  const defaults = { values: [], offsets: [], leaderEpoch: 7, lastStableOffset: 6, highWatermark: 6 };
  fetches.add({ ...defaults, fetchOffset, nextOffset, batches, ...fetch });
  fetches.conclude(LOG);
  return world.violation?.invariant;
}

it.each([
  ['the whole log', { nextOffset: 6, offsets: [1, 4] }],
  ['a part of the log', { fetchOffset: 2, nextOffset: 5, offsets: [4] }],
  ['a last stable offset at the oldest open transaction', { highWatermark: 3, lastStableOffset: 1 }],
  ['a later leader that forgot an unreplicated marker', { highWatermark: 3, lastStableOffset: 3, leaderEpoch: 8 }],
])('accepts %s', (_what, fetch) => {
  expect(check(fetch)).toBeUndefined();
});

it.each([
  ['an aborted record', 'T5', { nextOffset: 6, offsets: [0, 1, 4] }],
  ['a committed record that is skipped', 'T5', { nextOffset: 6, offsets: [1] }],
  ['a last stable offset that passes an unreplicated marker', 'T7', { highWatermark: 3, lastStableOffset: 3 }],
  ['a last stable offset that stays behind', 'T7', { highWatermark: 3, lastStableOffset: 0 }],
  [
    'records beyond the last stable offset',
    'T7',
    { highWatermark: 3, lastStableOffset: 1, nextOffset: 2, offsets: [1] },
  ],
])('reports %s', (_what, invariant, fetch) => {
  expect(check(fetch)).toMatch(invariant);
});
