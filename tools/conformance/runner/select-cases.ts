// Decides which cases a run gets: those nearest to a change within a time budget, or one shard of all cases. Pure functions.
import type { Durations } from './durations.ts';
import type { Case } from './find-cases.ts';

/** The recorded duration of a case; its timeout if none is recorded yet. */
const expectedSeconds = ({ name, timeoutMs }: Case, durations: Durations) => durations.cases[name] ?? timeoutMs / 1000;

/**
 * The wall-clock time of these cases in one run, with the installation of the prerequisites that are not `installed`.
 */
export function plannedSeconds(cases: Case[], durations: Durations, installed: string[] = []) {
  const sum = (values: number[]) => values.reduce((total, value) => total + value, 0);
  const lane = (name: string) =>
    sum(cases.filter((each) => each.lane === name).map((each) => expectedSeconds(each, durations)));
  const missing = [...new Set(cases.flatMap(({ needs }) => needs))].filter((need) => !installed.includes(need));
  const installation = sum(missing.map((need) => durations.prerequisites[need] ?? 0));
  return installation + Math.max(lane('busy'), lane('quiet')) + lane('alone');
}

/** From this distance on, a change is below nearly every case. */
const DISTANCE_MAX = 3;

interface NearestOptions {
  /** By file (distances-from-change.ts). */
  distances: ReadonlyMap<string, number>;
  budgetSeconds: number;
  durations: Durations;
  installed: string[];
}

/**
 * Fills a time budget with the cases of tier `affected` that are nearest to a change, the shortest of one distance first.
 * It plans with recorded times only, so every machine selects the same cases. `omitted` are the cases that test the
 * change directly and do not fit.
 */
export function selectNearest(cases: Case[], { distances, budgetSeconds, durations, installed }: NearestOptions) {
  const distanceOf = ({ file }: Case) => distances.get(file) ?? Infinity;
  const secondsOf = (each: Case) => plannedSeconds([each], durations, installed);
  const near = cases
    .filter((each) => each.tier === 'affected' && distanceOf(each) < DISTANCE_MAX)
    .toSorted((left, right) => distanceOf(left) - distanceOf(right) || secondsOf(left) - secondsOf(right));
  const selected: Case[] = [];
  const omitted: Case[] = [];
  for (const each of near) {
    if (plannedSeconds([...selected, each], durations, installed) <= budgetSeconds) selected.push(each);
    else if (distanceOf(each) <= 1) omitted.push(each);
  }
  return { selected, omitted };
}

/**
 * Splits the cases into `count` runs of neighbours with about the same duration, and returns run `index` (from 1).
 */
export function selectShard(
  cases: Case[],
  { index, count, durations }: { index: number; count: number; durations: Durations },
) {
  const total = cases.reduce((sum, each) => sum + expectedSeconds(each, durations), 0);
  let elapsed = 0;
  return cases.filter((each) => {
    const shard = Math.min(count, 1 + Math.floor((elapsed / total) * count));
    elapsed += expectedSeconds(each, durations);
    return shard === index;
  });
}
