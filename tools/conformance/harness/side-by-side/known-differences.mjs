import { readFileSync } from 'node:fs';

/** The list as patterns: a line that is indented names a difference, where `*` stands for anything. */
function patterns(file) {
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
 * Holds what was found in some areas against the list in `file`. One complaint a line: differences nobody gave a reason for,
 * and lines of the list that are no longer true.
 */
export function judge(found, { areas, file, reference }) {
  const known = patterns(file);
  const unlisted = found.filter(({ name }) => !known.some(({ matches }) => matches.test(name)));
  const gone = known
    .filter(({ text }) => areas.some((area) => text.startsWith(`${area}: `)))
    .filter(({ matches }) => !found.some(({ name }) => matches.test(name)));
  return [
    ...unlisted.map((each) => `${each.name}\n    ${reference} ${each.reference}, Milena ${each.milena}`),
    ...gone.map(({ text }) => `${text}\n    listed in known-differences.txt, but the answers are the same`),
  ];
}
