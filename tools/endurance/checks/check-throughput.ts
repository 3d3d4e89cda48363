// The bulk producer has reached its rate. Without that, the variant `high-throughput` would test no more than the default.
import { BULK, BULK_TOPIC, type Variant } from '../clients/workload.ts';
import type { History } from '../history.ts';
import type { Period } from '../run-step.ts';
import { findingOf } from './finding.ts';

/** A quiet period has no fault, so it must come close to the rate. */
const QUIET_SHARE_MIN = 0.8;
/** An unavailable partition soon blocks the producer. This bound is for all faults and their recoveries together. */
const FAULT_SHARE_MIN = 0.2;

const describe = (bytesPerSecond: number) => `${(bytesPerSecond / 1e6).toFixed(1)} MB/s`;

export function checkThroughput(history: History, timeline: Period[], { topics }: Variant) {
  if (!(BULK_TOPIC in topics) || timeline.length === 0) return { figures: {}, findings: [] };
  const acks = history.of('ack').filter(({ topic }) => topic === BULK_TOPIC);
  const rateIn = (periods: Period[]) => {
    const inside = acks.filter(({ at }) => periods.some(({ from, until }) => at >= from && at < until));
    const ms = periods.reduce((sum, { from, until }) => sum + until - from, 0);
    return ms === 0 ? undefined : (inside.reduce((sum, { bytes }) => sum + bytes, 0) * 1000) / ms;
  };
  const isBelow = (share: number, rate = Infinity) => rate < share * BULK.bytesPerSecond;
  const quiet = timeline.filter(({ type }) => type === 'quiet');
  const faults = timeline.filter(({ type }) => type === 'fault');
  const figureOf = (rate: number | undefined) => (rate === undefined ? '-' : describe(rate));
  const slow = quiet.filter((period) => isBelow(QUIET_SHARE_MIN, rateIn([period])));
  const wanted = (share: number) => `less than ${describe(share * BULK.bytesPerSecond)}`;
  return {
    figures: {
      'bulk writes in quiet periods': figureOf(rateIn(quiet)),
      'bulk writes during faults and recoveries': figureOf(rateIn(faults)),
    },
    findings: [
      ...findingOf(
        `quiet periods had bulk writes of ${wanted(QUIET_SHARE_MIN)}`,
        slow.map((period) => ({ at: period.from, period })),
        ({ period }) => figureOf(rateIn([period])),
      ),
      ...(isBelow(FAULT_SHARE_MIN, rateIn(faults))
        ? [{ message: `the faults and recoveries had bulk writes of ${wanted(FAULT_SHARE_MIN)}` }]
        : []),
    ],
  };
}
