import { offset } from '@milena/model';
import { followerHighWatermark, highWatermarkAfterTruncation } from './follower-high-watermark';

describe('high watermark of a follower', () => {
  test("follows the leader's, capped at the log end offset", () => {
    expect(followerHighWatermark(offset(5), 20, offset(10))).toBe(10);
    expect(followerHighWatermark(offset(5), 8, offset(10))).toBe(8);
  });

  test('does not decrease when a new leader reports a lower one or none', () => {
    expect(followerHighWatermark(offset(9), 5, offset(10))).toBe(9);
    expect(followerHighWatermark(offset(9), -1, offset(10))).toBe(9);
  });

  test('stays within the log after a partial or full truncation', () => {
    expect(highWatermarkAfterTruncation(offset(9), { localLogStartOffset: offset(0), logEndOffset: offset(7) })).toBe(
      7,
    );
    expect(highWatermarkAfterTruncation(offset(9), { localLogStartOffset: offset(50), logEndOffset: offset(50) })).toBe(
      50,
    );
  });
});
