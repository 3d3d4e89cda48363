import { ReleaseSchedule } from './release-schedule';

const MIB = 2 ** 20;
const REST = 40 * MIB;
const LARGE = { heapBytes: REST + 100 * MIB, oldBytes: REST };
const IDLE = 0.02;
const BUSY = 0.5;
const LOOK_MS = 5_000;

/** Samples every five seconds a heap that grows back immediately. Returns the times of the releases, in seconds. */
function releases(seconds: number, pauseMs: number, utilizationAt: (second: number) => number): readonly number[] {
  const schedule = new ReleaseSchedule(REST);
  const at: number[] = [];
  for (let nowMs = LOOK_MS; nowMs <= seconds * 1000; nowMs += LOOK_MS) {
    if (!schedule.isDue({ nowMs, utilization: utilizationAt(nowMs / 1000), ...LARGE })) continue;
    at.push(nowMs / 1000);
    schedule.released({ nowMs, pauseMs, heapBytes: REST });
  }
  return at;
}

describe('the schedule for releasing idle memory', () => {
  it('releases at the first idle sample after a burst, however frequent bursts are', () => {
    const isBurst = (second: number) => second % 60 < 40;
    expect(releases(180, 50, (second) => (isBurst(second) ? BUSY : IDLE))).toEqual([40, 100, 160]);
  });

  it('backs off under a steady light load', () => {
    expect(releases(1_200, 50, () => IDLE)).toEqual([5, 35, 95, 215, 455, 935]);
  });

  it('never spends more than 1% of the time in pauses', () => {
    const alternating = (second: number) => (second % 10 === 0 ? BUSY : IDLE);
    expect(releases(100, 400, alternating)).toEqual([5, 45, 85]);
  });

  it('releases once after a burst whose heap V8 has already shrunk', () => {
    const schedule = new ReleaseSchedule(REST);
    const shrunk = { utilization: IDLE, heapBytes: REST, oldBytes: REST };
    schedule.isDue({ nowMs: 0, utilization: BUSY, ...LARGE });
    expect(schedule.isDue({ nowMs: LOOK_MS, ...shrunk })).toBe(true);
    schedule.released({ nowMs: LOOK_MS, pauseMs: 50, heapBytes: REST });
    expect(schedule.isDue({ nowMs: 3_600_000, ...shrunk })).toBe(false);
  });

  it('skips a small gain, a busy process, and a heap whose pause would be long', () => {
    const schedule = new ReleaseSchedule(REST);
    expect(schedule.isDue({ nowMs: 0, utilization: IDLE, heapBytes: REST + MIB, oldBytes: REST })).toBe(false);
    expect(schedule.isDue({ nowMs: 0, utilization: BUSY, ...LARGE })).toBe(false);
    expect(schedule.isDue({ nowMs: 0, utilization: IDLE, ...LARGE, oldBytes: 500 * MIB })).toBe(false);
    expect(schedule.isDue({ nowMs: 0, utilization: IDLE, ...LARGE })).toBe(true);
  });
});
