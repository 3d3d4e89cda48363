// In a quiet period nothing happens, and from one to the next the use of resources levels off.
import { DISTURBANCES, type History, type Entry } from '../history.ts';
import type { Period } from '../run-step.ts';
import { findingOf } from './finding.ts';

const MiB = 1024 * 1024;
/** Retention and the caches need this long to reach their size. */
const WARM_UP_MS = 4 * 60_000;
/** A resource has not levelled off if its last sample exceeds the first one after the warm-up by half, plus this. */
const MARGINS_PER_PROCESS = { memoryBytes: 64 * MiB, descriptors: 50, diskBytes: 32 * MiB };

type Resource = keyof typeof MARGINS_PER_PROCESS;
const RESOURCES: Resource[] = ['memoryBytes', 'descriptors', 'diskBytes'];

/** Compares the sum over the nodes of each role, because a balance moves the load between them. */
function checkResources(samples: Entry<'sample'>[], periods: Period[], startedAt: number) {
  const settled = periods.filter(({ until }) => until > startedAt + WARM_UP_MS);
  if (settled.length < 2) return [];
  const during = ({ from, until }: Period, entries: Entry<'sample'>[]) =>
    entries.filter(({ at }) => at >= from && at <= until);
  return [...Map.groupBy(samples, ({ role }) => role)].flatMap(([role, entries]) =>
    RESOURCES.flatMap((resource) => {
      const margin = MARGINS_PER_PROCESS[resource];
      const sum = (period: Period, field: Resource | 'processCount' = resource) =>
        during(period, entries).reduce((total, entry) => total + entry[field], 0);
      const first = sum(settled[0]!);
      const last = sum(settled.at(-1)!);
      if (last <= first * 1.5 + margin * sum(settled[0]!, 'processCount')) return [];
      return [{ message: `${resource} of the role ${role} grew from ${first} to ${last}`, at: settled.at(-1)!.until }];
    }),
  );
}

export function checkQuietPeriods(history: History, timeline: Period[]) {
  const periods = timeline.filter(({ type }) => type === 'quiet');
  const disturbances = DISTURBANCES.flatMap((type) => history.of(type)).filter(({ at }) =>
    periods.some(({ from, until }) => at >= from && at <= until),
  );
  return [
    ...findingOf('things happened in a quiet period', disturbances, ({ client, message }) => `${client}: ${message}`),
    ...checkResources(history.of('sample'), periods, timeline[0]?.from ?? NaN),
  ];
}
