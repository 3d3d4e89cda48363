import { offsetToCommit } from './offset-to-commit';

const SOURCE = {
  sourceOffset: 50,
  metadata: 'm',
  hasChanged: false,
  highWatermark: 100,
  logEndOffset: 100,
  truncationEpoch: undefined,
};
const LOCAL = { offset: 50, metadata: 'm', commitTimestamp: 1_500 };
const TIMES = { refreshBeforeMs: 1_000, endsReadAtMs: 2_000 };

describe('offsetToCommit', () => {
  it.each([
    ['commits the first offset', {}, undefined, [50, 'm']],
    ['moves forward', {}, { offset: 40 }, [50, 'm']],
    ['leaves an equal offset', {}, {}, undefined],
    ['follows the metadata', {}, { metadata: '' }, [50, 'm']],
    ['repeats a commit before it expires', {}, { commitTimestamp: 999 }, [50, 'm']],
    ['does not repeat a commit that is still recent', {}, { commitTimestamp: 1_000 }, undefined],
    ['leaves the metadata of a clamped offset', { highWatermark: 30 }, { offset: 30, metadata: '' }, undefined],
    ['repeats a commit from before the first truncation', { truncationEpoch: 0 }, {}, [50, 'm']],
    [
      'does not clamp an offset that already equals the changed one of the source',
      { highWatermark: 30, hasChanged: true },
      {},
      undefined,
    ],
    ['repeats a commit that predates a truncation', { truncationEpoch: 4 }, { truncationEpoch: 3 }, [50, 'm']],
    ['leaves a commit that follows a truncation', { truncationEpoch: 4 }, { truncationEpoch: 4 }, undefined],
    ['clamps to the high watermark, without the metadata', { highWatermark: 30 }, undefined, [30, '']],
    ['does not move back for an unchanged source', {}, { offset: 100 }, undefined],
    ['moves back for a changed source', { hasChanged: true }, { offset: 100 }, [50, 'm']],
    ['moves back from beyond the end', {}, { offset: 2n ** 62n }, [50, 'm']],
    [
      'leaves what a consumer committed after the ends were read',
      {},
      { offset: 101, commitTimestamp: 2_000 },
      undefined,
    ],
    [
      'ignores a high watermark that has not recovered',
      { highWatermark: 30, hasChanged: true },
      { offset: 45 },
      undefined,
    ],
  ])('%s', (_, source, local, expected) => {
    const committed = offsetToCommit({ ...SOURCE, ...source }, local && { ...LOCAL, ...local }, TIMES);
    expect(committed && [committed.offset, committed.metadata]).toEqual(expected);
  });
});
