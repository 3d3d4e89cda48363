import { RE2JS, RE2JSException } from 're2js';

/**
 * Maximum `compileCost` of a pattern, and also its maximum program size. Compiling takes a few microseconds per unit.
 */
const COMPILE_COST_MAX = 8_000;
/**
 * Maximum of program size times text length for one match: tens of milliseconds. It lets any pattern match any topic
 * name.
 */
const MATCH_COST_MAX = COMPILE_COST_MAX * 250;
/** Compile cost of a Unicode class such as `\pL`, which has hundreds of ranges. */
const UNICODE_CLASS_COST = 40;
/** RE2 folds the case of a range such as `[B-\x{1E942}]` one code point at a time. */
const FOLDED_RANGE_COST = 2_000;
/**
 * An alternative that never matches, put before every pattern. RE2 runs its one-pass analysis, which takes cubic time, only on a
 * program that starts with `^`.
 */
const NEVER_MATCHING_BRANCH = '\\b\\B|';

/** A compiled regular expression. `matches` tests a complete text. */
export interface TextPattern {
  /** The size of the compiled program: the maximum number of steps per input character. */
  readonly cost: number;
  /** Maximum input length, never less than that of a topic name. `matches` returns false for longer input. */
  readonly textLengthMax: number;
  matches(text: string): boolean;
  /** Whether a part of the text matches. Returns false for a text that is longer than `textLengthMax`. */
  isFoundIn(text: string): boolean;
}

/** Returns the reason why a pattern is invalid, or undefined if it is valid. */
export function patternProblem(text: string): string | undefined {
  const compiled = compile(text);
  return typeof compiled === 'string' ? compiled : undefined;
}

/**
 * Compiles a pattern with RE2, as Kafka does: no backreferences or lookaround, and work per character bounded by the
 * pattern's size. An invalid pattern matches nothing.
 */
export function compilePattern(text: string): TextPattern {
  const compiled = compile(text);
  if (typeof compiled === 'string')
    return { cost: 1, textLengthMax: Infinity, matches: () => false, isFoundIn: () => false };
  const cost = compiled.programSize();
  const textLengthMax = Math.floor(MATCH_COST_MAX / cost);
  // `testExact` would build a DFA, whose new states cost several times as much as the steps that `cost` counts.
  const matches = (input: string): boolean => input.length <= textLengthMax && compiled.matcher(input).matches();
  const isFoundIn = (input: string): boolean => input.length <= textLengthMax && compiled.matcher(input).find();
  return { cost, textLengthMax, matches, isFoundIn };
}

function compile(text: string): RE2JS | string {
  const tooLarge = 'the pattern is too large: shorten it, or lower its repeat counts';
  if (text.length > COMPILE_COST_MAX || compileCost(text) > COMPILE_COST_MAX) return tooLarge;
  try {
    const compiled = RE2JS.compile(NEVER_MATCHING_BRANCH + text);
    return compiled.programSize() > COMPILE_COST_MAX ? tooLarge : compiled;
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    return `${text} is not a valid regular expression: ${error.message.replace(NEVER_MATCHING_BRANCH, '')}`;
  }
}

/** Estimates the work of compiling, which RE2 cannot interrupt and limits only at seconds of CPU time. */
function compileCost(text: string): number {
  const count = (syntax: RegExp): number => text.match(syntax)?.length ?? 0;
  const foldedRanges = /\(\?[a-zA-Z-]*i/.test(text) ? count(/-(?:\\x\{|\\?[\u0100-\uffff])/g) : 0;
  return expandedSize(text) + count(/\\[pP]/g) * UNICODE_CLASS_COST + foldedRanges * FOLDED_RANGE_COST;
}

/** A counted repeat, a group of flags, a class without nested brackets, an escape, or any other character. */
const TOKEN = /\{(\d+)(?:,(\d*))?\}|\(\?[a-zA-Z-]*\)|\[(?!\^\])(?:[^[\]\\]|\\[^Q])+\]|\\x\{[\da-fA-F]+\}|\\.|./gs;

/** Estimates the size of a pattern with its counted repeats (`x{3,7}`) written out. */
function expandedSize(text: string): number {
  const tokens = [...text.matchAll(TOKEN)];
  // In quoted text or a nested class, RE2 may see other parentheses. Every repeat then multiplies all that precedes it.
  const isAmbiguous = tokens.some(([token]) => token === '[' || token === '\\Q');
  const groupStarts: number[] = [];
  let size = 0;
  let operandStart = 0;
  for (const [token, least, most = ''] of tokens) {
    if (least !== undefined) {
      const start = isAmbiguous ? 0 : operandStart;
      // Each copy of the operand has a branch that makes it optional.
      size = start + (size - start + 1) * Math.max(1, Number(least), Number(most));
      continue;
    }
    if (token === '(') groupStarts.push(size);
    else if (token === ')') operandStart = groupStarts.pop() ?? 0;
    // Flags and other repeats leave the operand of the next repeat as it is.
    else if (!/^[(*+?]/.test(token)) operandStart = size;
    size += isAmbiguous ? token.length : 1 + token.length / 100;
  }
  return size;
}
