import { offset } from '@milena/model';
import { divergenceOf, LeaderEpochCache } from '@milena/replication';
import fc from 'fast-check';
import { positionBeforeDivergence, type FetchPosition } from './position-before-divergence';

/** A log with one record of each of these leader epochs. */
function logOf(epochs: readonly number[]) {
  const cache = new LeaderEpochCache(epochs.map((epoch, at) => ({ epoch, startOffset: offset(at) })));
  const logEndOffset = offset(epochs.length);
  return {
    logStartOffset: offset(0),
    logEndOffset,
    endOffsetForEpoch: (epoch: number) => cache.endOffsetFor(epoch, logEndOffset),
    epochAt: cache.epochAt.bind(cache),
  };
}

describe('positionBeforeDivergence', () => {
  it.each([
    ['an earlier end', [4, 2], [2, 3], [3, 2]],
    ['an earlier end of epoch 0', [2, 0], [0, 1], [1, 0]],
    ['an earlier epoch', [4, 2], [0, 9], [2, 0]],
    ['an earlier epoch at the same offset', [2, 2], [0, 2], [2, 0]],
    ['no common record', [4, 2], [0, 0], [0, -1]],
    ['the same position', [4, 2], [2, 4], undefined],
    ['the same epoch, of which the mirror has less', [4, 1], [1, 4], undefined],
    ['a later epoch', [4, 2], [3, 1], undefined],
    ['a fetch without an epoch', [4, -1], [-1, 1], undefined],
    ['an epoch that does not move the position', [2, 0], [-1, 9], undefined],
  ])('decides on a response with %s', (_name, [at, epoch], [diverging, end], expected) => {
    const rejected = { offset: offset(at!), epoch: epoch! };
    const next = positionBeforeDivergence(logOf([0, 0, 2, 2]), rejected, {
      epoch: diverging!,
      endOffset: offset(end!),
    });
    expect(next && [next.offset, next.epoch]).toEqual(expected);
  });

  it('finds the end of the common prefix, also if the logs have alternating epochs after it', () => {
    const epochs = (values: readonly number[]) =>
      fc.array(fc.constantFrom(...values), { maxLength: 6 }).map((list) => list.sort((left, right) => left - right));
    const histories = fc.tuple(epochs([0, 1]), epochs([2, 4, 6]), epochs([3, 5, 7]), fc.boolean());
    fc.assert(
      fc.property(histories, ([common, ofMirror, ofSource, hasLongerEpoch]) => {
        const mirrored = [...common, ...(hasLongerEpoch ? [1] : []), ...ofMirror];
        const mirror = logOf(mirrored);
        const source = logOf([...common, ...ofSource, 8]);
        let position: FetchPosition = { offset: mirror.logEndOffset, epoch: mirrored.at(-1) ?? -1 };
        for (;;) {
          const diverging = divergenceOf(source, { fetchOffset: position.offset, lastFetchedEpoch: position.epoch });
          if (typeof diverging !== 'object') break;
          position = positionBeforeDivergence(mirror, position, diverging)!;
        }
        expect(position.offset).toBe(common.length);
      }),
    );
  });
});
