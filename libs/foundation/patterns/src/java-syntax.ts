/** What the translation must know about a part of a pattern. */
interface Translated {
  readonly re2: string;
  readonly matchesEmpty: boolean;
  /** Whether the part contains a capturing group, other than by being one. */
  readonly hasInnerCapture?: boolean;
  readonly isCapture?: boolean;
}

const CONTROL_ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f', a: '\x07', e: '\x1b' };
const CLASS_ESCAPES: Readonly<Record<string, string>> = { d: 'digit', s: 'space', w: 'word' };
const POSIX_CLASS = /^(?:Lower|Upper|ASCII|Alpha|Digit|Alnum|Punct|Graph|Print|Blank|Cntrl|XDigit|Space)$/;
const UNICODE_CATEGORY = /^(?:L[ultmo]?|M[nce]?|N[dlo]?|P[cdseifo]?|S[mcko]?|Z[slp]?)$/;
const ANY_BUT_LINE_TERMINATOR = '[^\\n\\r\\x{85}\\x{2028}\\x{2029}]';

const hexEscape = (codePoint: number): string => `\\x{${codePoint.toString(16)}}`;

/** A recursive descent over the supported part of Java's syntax. Nothing reaches RE2 that the translator has not understood. */
class Translator {
  #rest: string;
  #flags = { i: false, s: false };

  constructor(pattern: string) {
    this.#rest = pattern.replace(/\\Q(.*?)(?:\\E|$)|\\./gs, (escape, quoted?: string) =>
      quoted === undefined ? escape : quoted.replace(/./gsu, (each) => hexEscape(each.codePointAt(0) ?? 0)),
    );
  }

  pattern(): string {
    const { re2 } = this.#alternatives();
    return this.#rest === '' ? re2 : this.#reject();
  }

  #take(token: RegExp): RegExpExecArray | undefined {
    const found = token.exec(this.#rest) ?? undefined;
    this.#rest = this.#rest.slice(found?.[0].length);
    return found;
  }

  #reject(problem = 'invalid or unsupported syntax'): never {
    throw new SyntaxError(`${problem} ${this.#rest === '' ? 'at the end of the pattern' : `before '${this.#rest}'`}`);
  }

  #alternatives(): Translated {
    const branches: Translated[][] = [];
    do {
      const items: Translated[] = [];
      while (/^[^|)]/.test(this.#rest)) items.push(this.#item());
      branches.push(items);
    } while (this.#take(/^\|/));
    return {
      re2: branches.map((items) => items.map(({ re2 }) => re2).join('')).join('|'),
      matchesEmpty: branches.some((items) => items.every(({ matchesEmpty }) => matchesEmpty)),
      hasInnerCapture: branches.flat().some((item) => item.isCapture === true || item.hasInnerCapture === true),
    };
  }

  #item(): Translated {
    const anchor = this.#take(/^(?:[$^]|\\[Az])/);
    if (anchor) return { re2: anchor[0], matchesEmpty: true };
    if (this.#takeFlags(/^\(\?([is]*)(?:-([is]+))?\)/)) return { re2: '', matchesEmpty: true };
    const atom = this.#take(/^\((?!\?)|^\(\?<([a-z][a-z\d]*)>|^(?=\(\?)/i);
    return this.#quantified(atom ? this.#group(atom) : { re2: this.#characterSet(), matchesEmpty: false });
  }

  #takeFlags(token: RegExp): boolean {
    const [found, on = '', off = ''] = this.#take(token) ?? [];
    const value = (flag: 'i' | 's'): boolean => !off.includes(flag) && (on.includes(flag) || this.#flags[flag]);
    this.#flags = { i: value('i'), s: value('s') };
    return found !== undefined;
  }

  /** `opening` is empty for a group that does not capture. */
  #group([opening]: RegExpExecArray): Translated {
    const outerFlags = this.#flags;
    const isCapture = opening !== '';
    if (!isCapture && !this.#takeFlags(/^\(\?([is]*)(?:-([is]+))?:/)) this.#reject();
    const body = this.#alternatives();
    if (!this.#take(/^\)/)) this.#reject();
    this.#flags = outerFlags;
    return { ...body, re2: `${opening || '(?:'}${body.re2})`, isCapture };
  }

  #quantified(atom: Translated): Translated {
    const [quantifier] = this.#take(/^(?:[*+?]|\{(?:0|[1-9]\d*)(?:,(?:0|[1-9]\d*)?)?\})\??/) ?? [];
    if (quantifier === undefined) return atom;
    // The engines differ in when they end such a loop, and in what its groups hold after backtracking.
    if (!quantifier.startsWith('?') && (atom.matchesEmpty || atom.hasInnerCapture === true))
      this.#reject('a repeated group may not match the empty text or contain a capturing group');
    return { ...atom, re2: atom.re2 + quantifier, matchesEmpty: atom.matchesEmpty || /^(?:[*?]|\{0)/.test(quantifier) };
  }

  /** Anything that matches exactly one character. */
  #characterSet(): string {
    if (this.#take(/^\./)) return this.#flags.s ? '(?s:.)' : ANY_BUT_LINE_TERMINATOR;
    const [opening] = this.#take(/^\[\^?/) ?? [];
    if (opening === undefined) {
      if (/^[*+?{]/.test(this.#rest)) this.#reject();
      return `[${this.#namedClass() ?? this.#range(this.#character())}]`;
    }
    let members = '';
    do members += this.#namedClass() ?? this.#classRange();
    while (!this.#take(/^\]/));
    return `${opening}${members}]`;
  }

  #classRange(): string {
    const character = (): number => (/^(?:[[\]]|&&)/.test(this.#rest) ? this.#reject() : this.#character());
    const first = character();
    return this.#range(first, this.#take(/^-(?!\])/) ? character() : first);
  }

  /** Java's `(?i)` folds ASCII letters only. RE2's would let the Kelvin sign match `k`, so the other case is spelled out. */
  #range(first: number, last = first): string {
    if (last < first) this.#reject('invalid character range');
    const ranges = [[first, last]];
    if (this.#flags.i) {
      ranges.push([Math.max(first, 0x41) + 0x20, Math.min(last, 0x5a) + 0x20]);
      ranges.push([Math.max(first, 0x61) - 0x20, Math.min(last, 0x7a) - 0x20]);
    }
    return ranges.map(([from = 0, to = 0]) => (from <= to ? `${hexEscape(from)}-${hexEscape(to)}` : '')).join('');
  }

  #namedClass(): string | undefined {
    const [, letter, property, braced, bare] = this.#take(/^\\(?:([dsw])|(p)(?:\{(\w+)\}|([a-z])))/i) ?? [];
    const not = /[A-Z]/.test(letter ?? property ?? '') ? '^' : '';
    if (letter !== undefined) return `[:${not}${CLASS_ESCAPES[letter.toLowerCase()] ?? ''}:]`;
    const name = braced ?? bare;
    if (name === undefined) return undefined;
    if (this.#flags.i && /^(?:Lower|Upper|L[ult])$/.test(name)) this.#reject(`\\p{${name}} is not supported with (?i)`);
    if (POSIX_CLASS.test(name)) return `[:${not}${name.toLowerCase()}:]`;
    return UNICODE_CATEGORY.test(name) ? `\\p{${not}${name}}` : this.#reject(`unsupported class \\p{${name}}`);
  }

  #character(): number {
    const hex = this.#take(/^\\(?:x([\da-fA-F]{2})|x\{([\da-fA-F]+)\}|u([\da-fA-F]{4}))/);
    const [, plain, escaped, control = ''] = hex
      ? []
      : (this.#take(/^(?:([^\\])|\\([^a-zA-Z\d])|\\([tnrfae]))/u) ?? []);
    const codePoint = hex
      ? Number.parseInt(hex.slice(1).join(''), 16)
      : (plain ?? escaped ?? CONTROL_ESCAPES[control])?.codePointAt(0);
    return codePoint === undefined || (codePoint >= 0xd800 && codePoint <= 0xdfff) ? this.#reject() : codePoint;
  }
}

/** Translates a pattern of `java.util.regex` to RE2's syntax. Throws SyntaxError if it is invalid or has no exact translation. */
export function re2Syntax(javaPattern: string): string {
  return new Translator(javaPattern).pattern();
}
