import { offset } from '@milena/model';
import { promotionObstacle, type PromotedPartition } from './promotion-obstacle';

const SOURCE = { endOffset: 9, lastStableOffset: 9, unchangedSinceMs: 1_000 };
const MIRROR = { highWatermark: 9, logEndOffset: 9, confirmedAtMs: 1_000, error: '' };
const READY: PromotedPartition = { name: 'a-0', stop: undefined, source: SOURCE, mirror: MIRROR };
const STOP = { reason: 'source-truncated', offset: offset(1), endOffset: offset(9), message: '' } as const;

describe('promotionObstacle', () => {
  it.each([
    [undefined, {}],
    ['stopped-partition', { stop: STOP }],
    ['source-idle', { source: { ...SOURCE, unchangedSinceMs: 1_001 } }],
    ['transactions', { source: { ...SOURCE, lastStableOffset: 8 } }],
    ['catch-up', { mirror: undefined }],
    ['catch-up', { mirror: { ...MIRROR, highWatermark: 8 } }],
    ['catch-up', { mirror: { ...MIRROR, logEndOffset: 10 } }],
    ['catch-up', { mirror: { ...MIRROR, confirmedAtMs: 999 } }],
  ])('waits for %s if a partition has %j', (waitingFor, change) => {
    const obstacle = promotionObstacle([READY, { ...READY, name: 'b-1', ...change }], {
      idleMs: 5_000,
      readAtMs: 6_000,
    });
    expect(obstacle).toEqual(waitingFor && { waitingFor, message: expect.stringContaining('b-1') });
  });

  it.each([
    [{ stop: STOP }],
    [{ source: { ...SOURCE, unchangedSinceMs: 2_000 } }],
    [{ source: { ...SOURCE, lastStableOffset: 8 } }],
    [{ mirror: undefined }],
  ])('names the first of the partitions that have %j', (change) => {
    const partitions = ['a-0', 'b-1'].map((name) => ({ ...READY, ...change, name }));
    expect(promotionObstacle(partitions, { idleMs: 5_000, readAtMs: 6_000 })?.message).toContain('a-0');
  });

  it('names the partition that was written last, and the last error of a mirror', () => {
    const messageOf = (partitions: PromotedPartition[]) =>
      promotionObstacle(partitions, { idleMs: 5_000, readAtMs: 6_000 })?.message;
    const written = [2_000, 4_000, 3_000].map((ms) => ({
      ...READY,
      name: `t-${ms}`,
      source: { ...SOURCE, unchangedSinceMs: ms },
    }));
    expect(messageOf(written)).toContain('t-4000');
    const behind = (error: string) => messageOf([{ ...READY, mirror: { ...MIRROR, highWatermark: 8, error } }]);
    expect([behind(''), behind('timeout')]).toEqual([
      expect.stringMatching(/at 9\.$/),
      expect.stringMatching(/timeout$/),
    ]);
  });
});
