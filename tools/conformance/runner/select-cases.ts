// Decides which cases a run gets: a rotation within a time budget, or one shard of all cases. Pure functions.
import { createHash } from 'node:crypto';
import type { Durations } from './durations.ts';
import type { Case } from './find-cases.ts';

/** The recorded duration of a case; its timeout if none is recorded yet. */
export const expectedSeconds = ({ name, timeoutMs }: Case, durations: Durations) =>
  durations.cases[name] ?? timeoutMs / 1000;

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

const hashOf = (seed: number, text: string) => createHash('sha256').update(`${seed} ${text}`).digest('hex');

/**
 * Of a case that is listed both for the plaintext and for the secured KRaft cluster, retains the one that `seed` picks.
 */
function alternateSecurity(cases: Case[], seed: number) {
  const isListed = (file: string, kind: string) => cases.some((each) => each.file === file && each.kind === kind);
  return cases.filter(({ file, kind }) => {
    if (!isListed(file, 'quorum') || !isListed(file, 'secured')) return true;
    return kind !== (/[0-7]$/.test(hashOf(seed, file)) ? 'quorum' : 'secured');
  });
}

/**
 * Fills a time budget with the cases that are closest to a change. `distances` are by file (distances-from-change.ts).
 * `seed` shuffles the cases of one distance, so that successive commits run different cases, and decides for each case
 * whether it runs in plaintext or secured. `omitted` are the cases that test the change directly and do not fit.
 */
export function selectRotation(
  cases: Case[],
  {
    distances,
    seed,
    budgetSeconds,
    durations,
    installed,
  }: {
    distances: ReadonlyMap<string, number>;
    seed: number;
    budgetSeconds: number;
    durations: Durations;
    installed: string[];
  },
) {
  const distanceOf = ({ file }: Case) => Math.min(distances.get(file) ?? Infinity, DISTANCE_MAX);
  const rank = (each: Case) => `${distanceOf(each)}${hashOf(seed, each.name)}`;
  const selected: Case[] = [];
  const omitted: Case[] = [];
  for (const each of alternateSecurity(cases, seed).toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1))) {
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
