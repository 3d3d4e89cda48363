// Decides whether paired measurements show a clear regression.
import { median } from '../../conformance/harness/process.ts';
import type { Figures } from '../compare/workloads.ts';
import type { Results } from './measure.ts';

/**
 * The median ratio from which a figure has regressed. Two processes of the same build can differ by a tenth in CPU time
 * for as long as they run. Instruction counts do not depend on the other load of the machine.
 */
const RATIOS_MIN = { total: 1.2, instructions: 1.1 };
/** The share of the rounds that must be worse, so that a burst of noise is not enough. */
const WORSE_SHARE_MIN = 0.75;
/** With fewer rounds, chance makes that share too likely. */
export const ROUNDS_MIN = 7;

/** Divides each round by the round that was measured next to it. Noise that lasts longer than a pair cancels out. */
export const pairedRatios = (values: number[], baseline: number[]) =>
  values.map((value, round) => value / baseline[round]!);

/**
 * Whether the side `current` is clearly more expensive than the side `baseline`, in CPU time or in instructions.
 * @param figures The figures of one workload.
 */
export function hasRegressed(figures: Figures, { current, baseline }: { current: string; baseline: string }) {
  return Object.entries(RATIOS_MIN).some(([figure, ratioMin]) => {
    if (figures[figure] === undefined) return false;
    const ratios = pairedRatios(figures[figure][current]!, figures[figure][baseline]!);
    return median(ratios) >= ratioMin && ratios.filter((ratio) => ratio > 1).length >= WORSE_SHARE_MIN * ratios.length;
  });
}

/**
 * Returns the names of the workloads that regress in `results` and again in a second measurement.
 * @param measureAgain Must start new processes.
 */
export async function confirmedRegressions(
  results: Results,
  sides: { current: string; baseline: string },
  measureAgain: (names: string[]) => Promise<Results>,
) {
  const suspects = Object.keys(results).filter((name) => hasRegressed(results[name]!, sides));
  if (suspects.length === 0) return [];
  const repeated = await measureAgain(suspects);
  return suspects.filter((name) => hasRegressed(repeated[name]!, sides));
}
