import { readFileSync } from 'node:fs';

/** A difference with its name as in known-differences.txt, and the two values as text. */
export interface NamedDifference {
  name: string;
  reference: string;
  milena: string;
}

/** The list as patterns: a line that is indented names a difference, where `*` stands for anything. */
function patterns(file: string) {
  const lines = readFileSync(file, 'utf8').split('\n');
  return lines
    .filter((line) => /^\s+\S/.test(line))
    .map((line) => {
      const text = line.trim();
      const literal = text.split('*').map((part) => part.replace(/[.+?^${}()|[\]\\]/g, '\\$&'));
      return { text, matches: new RegExp(`^${literal.join('.*')}$`) };
    });
}

/**
 * Compares the differences found in `areas` with the list in `file`. Returns one line for each unlisted difference and
 * for each listed one that no longer occurs.
 */
export function checkAgainstKnown(
  found: readonly NamedDifference[],
  { areas, file, reference }: { areas: readonly string[]; file: string; reference: string },
) {
  const known = patterns(file);
  const unlisted = found.filter(({ name }) => !known.some(({ matches }) => matches.test(name)));
  const gone = known
    .filter(({ text }) => areas.some((area) => text.startsWith(`${area}: `)))
    .filter(({ matches }) => !found.some(({ name }) => matches.test(name)));
  return [
    ...unlisted.map((each) => `${each.name}\n    ${reference} ${each.reference}, Milena ${each.milena}`),
    ...gone.map(({ text }) => `${text}\n    listed in known-differences.txt, but the responses are the same`),
  ];
}
