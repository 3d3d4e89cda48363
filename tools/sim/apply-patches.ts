// Applies the patches of planted bugs to the text of a source file. patches/README.md describes the format.
import type { ProfileName, WriteMode } from './tasks.ts';

export interface Patch {
  file: string;
  find: string;
  after?: string;
  replace?: string;
  insert?: string;
  imports?: string;
}
export interface PatchedBug {
  bug: string;
  profile?: ProfileName;
  writes?: WriteMode;
  randomRunsFrom?: number;
  spec?: string;
  patches: Patch[];
}
export type LocatedPatch = Patch & { bug: string; start: number; end: number };

/** A comment, a string in single quotes, an identifier or number, or any other character. */
const TOKEN = /\/\/.*|\/\*[^]*?\*\/|'(?:\\.|[^'\\\n])*'|[\w$#]+|\S/g;

/** The tokens of some code with their positions, without comments and trailing commas. */
function tokenize(code: string) {
  const tokens = [...code.matchAll(TOKEN)]
    .map(({ 0: text, index }) => ({ text, start: index, end: index + text.length }))
    .filter(({ text }) => !/^\/[/*]/.test(text));
  return tokens.filter(({ text }, index) => text !== ',' || !/^[)\]}]$/.test(tokens[index + 1]?.text ?? ''));
}

/** The range of `source` that a patch's `find` matches. Throws unless there is exactly one match. */
export function locate(source: string, { find, after = '' }: Pick<Patch, 'find' | 'after'>) {
  const tokens = tokenize(source);
  const context = tokenize(after);
  const wanted = [...context, ...tokenize(find)];
  const matches = [...tokens.keys()].filter((first) =>
    wanted.every(({ text }, index) => tokens[first + index]?.text === text),
  );
  if (matches.length !== 1)
    throw new Error(`${matches.length} matches of \`${`${after} ${find}`.trim()}\`, expected 1`);
  return { start: tokens[matches[0]! + context.length]!.start, end: tokens[matches[0]! + wanted.length - 1]!.end };
}

/** The text to add before and after the match. The original code stays, so patches may overlap. */
function guardOf({ bug, replace = '', insert }: LocatedPatch): [before: string, after: string] {
  const isPlanted = `isPlanted(${JSON.stringify(bug)})`;
  // New code takes no lines of its own, so stack traces show the line numbers of the real file.
  const code = (insert ?? replace).replaceAll(/\s+/g, ' ');
  if (insert !== undefined) return [`if (${isPlanted}) { ${code} } `, ''];
  // Unlike a conditional expression, `&&` lets TypeScript narrow types by the original condition.
  return [code === 'false' ? `(!${isPlanted} && (` : `(${isPlanted} ? (${code}) : (`, '))'];
}

/**
 * Returns `source` with all patches, each of which takes effect only while the global `isPlanted(bug)` returns true.
 */
export function applyPatches(source: string, patches: LocatedPatch[]) {
  // Of the patches that start at one position, statements come first, then expressions from the outside in.
  const extent = (patch: LocatedPatch) => (patch.insert === undefined ? patch.end : source.length);
  const additions = patches
    .toSorted((left, right) => extent(right) - extent(left))
    .flatMap((patch) => {
      const [before, after] = guardOf(patch);
      return [
        { position: patch.start, text: before },
        { position: patch.end, text: after },
      ];
    })
    .sort((left, right) => left.position - right.position);
  const body = additions.map(
    ({ position, text }, index) => text + source.slice(position, additions[index + 1]?.position),
  );
  const imports = new Set(patches.map((patch) => patch.imports ?? ''));
  const declarations = [...imports, 'declare function isPlanted(bug: string): boolean;'].join('\n');
  return source.slice(0, additions[0]?.position) + body.join('') + declarations;
}
