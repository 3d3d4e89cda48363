import { compilePattern, patternProblem, type TextPattern } from '@milena/patterns';
import type { JsonPattern } from '@milena/schemas';

/** The syntax to which RE2 gives another meaning than ECMAScript does: white space, and brackets in a class. */
const DIFFERS_IN_RE2 = /\\s|\[\^?\]|\[:/i;

/**
 * V8 cannot be stopped while it compiles a pattern, so the worker's limits do not apply. It aborts the process if it
 * runs out of stack, and it only makes sure of 40 KB, which about 80 nested groups use up.
 */
const NATIVE_MAX = { characters: 20_000, groups: 1_000, levels: 32, properties: 200 };
/** An escape, a character class or a parenthesis. */
const TOKEN = /\\.|\[(?:\\.|[^\\\]])*\]?|[()]/gs;

/**
 * Compiles an ECMAScript pattern, or one with Java's leading flags such as `(?i)`, or else returns its problem. RE2
 * matches in linear time. What it cannot match, such as a lookahead, is left to V8 and to the worker's time limit.
 */
export function jsonPattern(source: string): JsonPattern | string {
  const excess = exceededLimit(source);
  const native = excess === undefined ? (nativePattern(source, 'u') ?? nativePattern(source, '')) : undefined;
  if (!native && patternProblem(source) !== undefined)
    return excess
      ? `has a regular expression with more than ${excess}`
      : `has the invalid regular expression ${source}`;
  let linear: TextPattern | false | undefined;
  return {
    source,
    isFoundIn(text) {
      linear ??= (!native || (!DIFFERS_IN_RE2.test(source) && !patternProblem(source))) && compilePattern(source);
      if (linear && text.length <= linear.textLengthMax) return linear.isFoundIn(text);
      if (!native) throw new Error(`A text of ${text.length} characters is too long for the pattern ${source}.`);
      return native.test(text);
    },
  };
}

function exceededLimit(source: string): string | undefined {
  const { characters, groups, levels, properties } = NATIVE_MAX;
  if (source.length > characters) return `${characters} characters`;
  if (source.split(/\\p/i).length - 1 > properties) return `${properties} Unicode properties`;
  let opened = 0;
  let closed = 0;
  for (const [token] of source.matchAll(TOKEN)) {
    if (token === '(') opened += 1;
    if (token === ')') closed += 1;
    if (opened - closed > levels) return `${levels} levels of groups`;
  }
  return opened > groups ? `${groups} groups` : undefined;
}

function nativePattern(source: string, flags: string): RegExp | undefined {
  try {
    return new RegExp(source, flags);
  } catch {
    return undefined;
  }
}
