import type { Incompatibility } from '@milena/model';

/** Returns Confluent's reasons to reject a change. If it has none, returns those of the strict check, marked as such. */
export function combineVerdicts(
  confluent: readonly Incompatibility[],
  strict: () => readonly Incompatibility[],
): readonly Incompatibility[] {
  return confluent.length > 0 ? confluent : strict().map((reason) => ({ ...reason, isStrict: true }));
}
