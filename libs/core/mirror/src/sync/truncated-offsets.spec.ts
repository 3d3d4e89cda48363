import { NO_OFFSET, offset } from '@milena/model';
import { MirrorImage } from '../testing/mirror-image';
import { truncatedOffsets, truncationEpoch } from './truncated-offsets';

const truncation = { leaderEpoch: 4, offset: offset(20) };
const cutover = { mirrorEndOffset: offset(30), sourceEndOffset: NO_OFFSET, mirrorStableOffset: offset(25) };
const WRITABLE = { state: 'failed-over', firstWritableEpoch: 7 } as const;

describe('truncatedOffsets', () => {
  it.each([
    ['a truncation', {}, { truncation }, [{ endOffset: 20, epoch: 4 }]],
    ['a truncation that has deleted nothing', {}, { truncation, truncatedOffsetCount: 0 }, []],
    ['a later cutover', WRITABLE, { cutover }, [{ endOffset: 30, epoch: 7 }]],
    ['a cutover that is only an estimate', WRITABLE, { cutover: { ...cutover, mirrorStableOffset: NO_OFFSET } }, []],
  ])('after %s', (_name, topic, partition, expected) => {
    const { image } = new MirrorImage().mirror('t', topic).partition('t', { truncatedOffsetCount: 5, ...partition });
    expect(truncatedOffsets(image, 't')).toMatchObject(expected);
  });

  it('are none without a mirror state', () => {
    const { image } = new MirrorImage().mirror('t', WRITABLE);
    expect([truncationEpoch(image, 't', 0), truncatedOffsets(image, 'deleted')]).toEqual([undefined, []]);
  });
});
