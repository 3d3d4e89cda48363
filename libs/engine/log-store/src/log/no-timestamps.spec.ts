import { NO_TIMESTAMP, timestampMs } from '@milena/model';
import { createMemoryDisk } from '@milena/platform/testing';
import type { LogConfig } from '../base/log-config';
import { compact } from '../testing/keyed-log';
import { batch, NOW, open, SMALL, valueOf } from '../testing/log-fixture';
import type { PartitionLog } from './partition-log';

function scenario(config: Partial<LogConfig> = {}) {
  const time = { nowMs: NOW as number };
  const clock = { wallMs: () => timestampMs(time.nowMs), monotonicMs: () => 0 };
  const disk = createMemoryDisk({ clock });
  const start = () => open(disk, { clock, config: { ...SMALL, retentionMs: 1000, ...config } });
  const restart = () => (disk.crash('keep'), start());
  const expire = (log: PartitionLog) => log.deleteOldSegments(clock.wallMs(), log.logEndOffset);
  return { time, clock, log: start(), restart, expire };
}

function append(log: PartitionLog): void {
  const records = [{ key: Buffer.from(String(log.logEndOffset)), value: Buffer.from('v') }];
  valueOf(log.appendAsLeader(batch(0, { records, timestamp: NO_TIMESTAMP }), 0));
}

function fillSegments(log: PartitionLog, segments: number): void {
  while (log.segmentCount <= segments) append(log);
}

describe('a segment whose records have no timestamp', () => {
  it('expires retention.ms after its last append, even when it is the active segment', () => {
    const { time, log, expire } = scenario();
    append(log);
    time.nowMs += 600;
    append(log);
    time.nowMs += 1000;
    expect(expire(log)).toBe(0);
    time.nowMs += 1;
    expect(expire(log)).toBe(1);
    expect([log.logStartOffset, log.logEndOffset]).toEqual([2, 2]);
  });

  it('keeps its age across a restart', () => {
    const { time, log, restart, expire } = scenario();
    fillSegments(log, 2);
    time.nowMs += 1000;
    const restarted = restart();
    expect(expire(restarted)).toBe(0);
    time.nowMs += 1;
    expect(expire(restarted)).toBe(3);
  });

  it('keeps its age when it is compacted', async () => {
    const { time, log, restart, expire } = scenario();
    fillSegments(log, 2);
    time.nowMs += 1000;
    await compact(log);
    const restarted = restart();
    expect(expire(restarted)).toBe(0);
    time.nowMs += 1;
    expire(restarted);
    expect(restarted.sizeInBytes).toBe(0);
  });

  it('is not compacted before min.compaction.lag.ms has passed', () => {
    const { time, clock, log } = scenario();
    fillSegments(log, 1);
    const bounds = { firstUnstable: log.logEndOffset, minLagMs: 500, maxLagMs: Infinity };
    expect(log.cleanable({ ...bounds, now: clock.wallMs() }).cleanableBytes).toBe(0);
    time.nowMs += 500;
    expect(log.cleanable({ ...bounds, now: clock.wallMs() }).cleanableBytes).toBeGreaterThan(0);
  });

  it('rolls after segment.ms by the wall clock, counted from the restart if there was one', () => {
    const { time, log, restart } = scenario({ segmentMs: 100 });
    append(log);
    time.nowMs += 101;
    append(log);
    expect(log.segmentCount).toBe(2);
    const restarted = restart();
    time.nowMs += 101;
    append(restarted);
    expect(restarted.segmentCount).toBe(3);
  });
});
