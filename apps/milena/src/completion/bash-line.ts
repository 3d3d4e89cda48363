import { shellWord } from '@milena/model';

/** A command line up to the cursor. Unlike zsh and fish, bash leaves all quoting to the completion function. */
export interface BashLine {
  /** The words after the program's name, without their quoting. The last one is at the cursor, and may be empty. */
  readonly words: readonly string[];
  /** Returns the text to type at the cursor so that the last word becomes `word`; undefined if there is none. */
  readonly restOf: (word: string) => string | undefined;
}

type Quote = "'" | '"';

const WORD = /(?:'[^']*'?|"(?:\\[^]|[^"])*"?|\\[^]?|[^\s'"\\])+/g;
const PART = /'(?<single>[^']*)(?<singleEnd>'?)|"(?<double>(?:\\[^]|[^"])*)(?<doubleEnd>"?)|\\(?<escaped>[^])|[^]/g;
const ESCAPED_IN_DOUBLE_QUOTES = /\\([$`"\\])/g;
const SPECIAL_UNQUOTED = /[$`\\!;&|<>(){}[\]*?~]/;
const SPECIAL_IN_DOUBLE_QUOTES = /[$`\\!"]/;

/** Parses `line`, which is `COMP_LINE` up to `COMP_POINT`. */
export function parseBashLine(line: string): BashLine {
  const matches = [...line.matchAll(WORD)];
  const last = matches.at(-1);
  const typed = matches.map(([text]) => text);
  if (last === undefined || last.index + last[0].length < line.length) typed.push('');
  const { value, openQuote, isQuoteEmpty, isLiteral } = parseWord(typed.at(-1) ?? '');
  return {
    words: typed.slice(1).map((text) => parseWord(text).value),
    restOf(word) {
      const rest = word.slice(value.length);
      if (!isLiteral) return undefined;
      if (openQuote === undefined) return rest === '' ? '' : shellWord(rest);
      return restInQuote(rest, openQuote, isQuoteEmpty);
    },
  };
}

/** Continues an open quote with `rest`. Readline closes that quote, unless the text ends with a quote. */
function restInQuote(rest: string, quote: Quote, isQuoteEmpty: boolean): string {
  const special = rest.search(quote === "'" ? /'/ : SPECIAL_IN_DOUBLE_QUOTES);
  if (special === -1) return rest;
  // Readline merges a quote at the start of a candidate with the open one, which would leave the quoting inverted.
  const merged = special === 0 && isQuoteEmpty ? quote : '';
  // Nothing escapes `'` in single quotes or `!` in double quotes, so the quote ends first.
  return `${merged}${rest.slice(0, special)}${quote}${shellWord(rest.slice(special))}${quote}${quote}`;
}

/** `isLiteral` is false if bash would expand a part of the word, which could then extend into a completion. */
function parseWord(text: string) {
  let value = '';
  let openQuote: Quote | undefined;
  let isQuoteEmpty = false;
  let isLiteral = true;
  for (const { 0: part, groups: { single, singleEnd, double, doubleEnd, escaped } = {} } of text.matchAll(PART)) {
    const quoted = single ?? double?.replace(ESCAPED_IN_DOUBLE_QUOTES, '$1') ?? escaped;
    value += quoted ?? part;
    isQuoteEmpty = quoted === '';
    if (singleEnd === '') openQuote = "'";
    if (doubleEnd === '') openQuote = '"';
    if (quoted === undefined && SPECIAL_UNQUOTED.test(part)) isLiteral = false;
    if (SPECIAL_IN_DOUBLE_QUOTES.test(double?.replace(ESCAPED_IN_DOUBLE_QUOTES, '') ?? '')) isLiteral = false;
  }
  return { value, openQuote, isQuoteEmpty, isLiteral };
}
