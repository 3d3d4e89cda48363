import { silentLogger } from '@milena/platform';
import { StallDetector } from './stall-detector';

/** Checks once for each age of the oldest write. Returns an S for each check after which the directory is stalled. */
function states(...agesMs: readonly number[]): string {
  const queue = { waitedMs: 0, queuedBytes: 0 };
  const detector = new StallDetector({ queue, path: '/data', stallTimeoutMs: 5000, logger: silentLogger });
  const after = (waitedMs: number): string => {
    queue.waitedMs = waitedMs;
    detector.check();
    return detector.isStalled ? 'S' : '-';
  };
  return agesMs.map(after).join('');
}

describe('StallDetector', () => {
  it('finds a stall when a write is overdue in two checks in a row', () => {
    expect(states(4999, 5000, 5500)).toBe('--S');
  });

  it('does not mistake pauses of the process for a stall', () => {
    expect(states(60_000, 0, 60_000, 0)).toBe('----');
  });

  it('ends a stall only when the writes have been prompt for three checks', () => {
    expect(states(5000, 5000, 0, 0, 1001, 1000, 0, 0)).toBe('-SSSSSS-');
  });
});
