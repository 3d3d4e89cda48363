import type { MirrorPartition, MirrorTopic } from '@milena/metadata';
import { NO_OFFSET, offset } from '@milena/model';
import { MirrorImage } from '../testing/mirror-image';
import { rewoundOffset, truncatedPartitions, truncationEpoch } from './truncated-offsets';

const truncation = { leaderEpoch: 4, offset: offset(20) };
const earlierTruncations = [{ leaderEpoch: 2, offset: offset(10) }];
const cutover = { mirrorEndOffset: offset(30), sourceEndOffset: NO_OFFSET, mirrorStableOffset: offset(25) };
const estimate = { ...cutover, mirrorStableOffset: NO_OFFSET };
const WRITABLE = { state: 'failed-over', firstWritableEpoch: 7 } as const;
const PLACE = { topicId: 't', partition: 0 };
const NONE = undefined;

describe('the group offsets of a mirror partition', () => {
  // Each row has the rewound offsets for commits of offset 40 before epoch 2, and in the epochs 2, 4 and 7.
  it.each<[string, Partial<MirrorTopic>, Partial<MirrorPartition>, readonly (number | undefined)[], number[]]>([
    ['a truncation', {}, { truncation }, [20, 20, NONE, NONE], [0]],
    ['two truncations', {}, { earlierTruncations, truncation }, [10, 20, NONE, NONE], [0]],
    ['a truncation at their offset', {}, { truncation: { leaderEpoch: 4, offset: offset(40) } }, [], [0]],
    ['a truncation that has deleted nothing', {}, { truncation, truncatedOffsetCount: 0 }, [], []],
    ['a later cutover', WRITABLE, { earlierTruncations, cutover }, [10, 30, 30, NONE], [0]],
    ['a cutover that is only an estimate', WRITABLE, { earlierTruncations, cutover: estimate }, [10], []],
  ])('after %s', (_name, topic, partition, expected, partitions) => {
    const { image } = new MirrorImage().mirror('t', topic).partition('t', { truncatedOffsetCount: 5, ...partition });
    for (const [index, epoch] of [-1, 2, 4, 7].entries())
      expect(rewoundOffset(image, PLACE, { offset: 40, truncationEpoch: epoch })).toBe(expected[index]);
    expect(truncatedPartitions(image, 't')).toEqual(partitions);
  });

  it('stay without a mirror state', () => {
    const { image } = new MirrorImage().mirror('t', WRITABLE);
    expect([truncationEpoch(image, 't', 0), rewoundOffset(image, PLACE, { offset: 40 })]).toEqual([NONE, NONE]);
    expect(truncatedPartitions(image, 'deleted')).toEqual([]);
  });
});
