import type { NameSelector } from '@milena/metadata';
import { compilePattern } from '@milena/patterns';

/** Returns a function that tests whether a link selects a topic name or a group id. Compile once per round. */
export function compileSelector({ include, exclude }: NameSelector): (name: string) => boolean {
  const isIncluded = matcher(include);
  const isExcluded = matcher(exclude);
  return (name) => isIncluded(name) && !isExcluded(name);
}

/** Returns a function that tests whether an entry of `exclude` matches a name. */
export function compileExclusion({ exclude }: NameSelector): (name: string) => boolean {
  return matcher(exclude);
}

function matcher(entries: readonly string[]): (name: string) => boolean {
  // `.*` must select every group, and a group id may contain a line break.
  const patterns = entries.map((entry) => compilePattern(`(?s)${entry}`));
  // A group id may contain characters that have a meaning in a pattern.
  return (name) => entries.includes(name) || patterns.some((pattern) => pattern.matches(name));
}
