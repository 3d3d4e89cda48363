import { SourceError } from './source-error';

/** An option as it is written in `.proto` source. */
export interface SourceOption {
  /** The parts of the name. An extension is in parentheses: `['(my.ext)', 'field']`. */
  readonly name: readonly string[];
  /** The value, in Protobuf's text format. */
  readonly value: string;
  readonly offset: number;
}

/** A token of `.proto` source. Adjacent string literals are one token. */
export interface Token {
  readonly kind: 'string' | 'number' | 'word' | 'symbol';
  text: string;
  readonly offset: number;
  /** On `;` and `{`: the options in brackets before the token. */
  readonly bracketOptions: SourceOption[];
  /** On `{`: the `option` statements of the block. */
  readonly blockOptions: SourceOption[];
}

const TOKEN = new RegExp(
  [
    String.raw`\s+|//.*|/\*[^]*?\*/`,
    String.raw`(?<string>"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*')`,
    String.raw`(?<number>-?\.?\d(?:[eE][+-]|[\w.])*)`,
    String.raw`(?<word>[-.]?[A-Za-z_][\w.]*)`,
    String.raw`(?<symbol>[{}[\]()<>=;,:.-]|/(?!\*))`,
  ].join('|'),
  'gy',
);
const KINDS = ['string', 'number', 'word', 'symbol'] as const;

/** Splits `.proto` source into tokens without comments, and moves each option to the token that it belongs to. */
export function readTokens(source: string): { tokens: Token[]; fileOptions: SourceOption[] } {
  const input = splitTokens(source).reverse();
  const tokens: Token[] = [];
  const fileOptions: SourceOption[] = [];
  const blocks = [fileOptions];
  const take = (expected?: string): Token => {
    const token = input.pop();
    if (token === undefined || (expected !== undefined && token.text !== expected)) throw unexpected(token, expected);
    return token;
  };
  while (input.length > 0) {
    let token = take();
    if (token.text === 'option' && endsStatement(tokens.at(-1))) {
      blocks.at(-1)?.push(readOption(take));
      take(';');
      continue;
    }
    if (token.text === '[') {
      const options = [readOption(take)];
      while (input.at(-1)?.text === ',' && take()) options.push(readOption(take));
      take(']');
      token = take(input.at(-1)?.text === '{' ? '{' : ';');
      for (const option of options) token.bracketOptions.push(option);
    }
    if (token.text === '{') blocks.push(token.blockOptions);
    if (token.text === '}') blocks.pop();
    tokens.push(token);
  }
  return { tokens, fileOptions };
}

/** Whether a statement begins after this token. `undefined` stands for the start of the file. */
export function endsStatement(token: Token | undefined): boolean {
  return token === undefined || [';', '{', '}'].includes(token.text);
}

/** Returns the syntax error for a token. `undefined` stands for the end of the file. */
export function unexpected(token: Token | undefined, expected?: string): SourceError {
  const found = token === undefined ? 'end of file' : `'${token.text.slice(0, 40)}'`;
  const hint = expected === undefined ? '' : `, expected '${expected}'`;
  return new SourceError(`unexpected ${found}${hint}`, token?.offset ?? Infinity);
}

/** Splits text into tokens without comments. Throws `SourceError`. */
export function splitTokens(source: string): Token[] {
  const tokens: Token[] = [];
  let end = 0;
  for (const { 0: text, index: offset, groups } of source.matchAll(TOKEN)) {
    end = offset + text.length;
    const kind = KINDS.find((each) => groups?.[each] !== undefined);
    const previous = tokens.at(-1);
    if (kind === 'string' && previous?.kind === 'string') previous.text += ` ${text}`;
    else if (kind !== undefined) tokens.push({ kind, text, offset, bracketOptions: [], blockOptions: [] });
  }
  if (end === source.length) return tokens;
  const character = source.charAt(end);
  if (character === '/') throw new SourceError('unterminated comment', end);
  throw new SourceError(`"'`.includes(character) ? 'unterminated string' : `unexpected '${character}'`, end);
}

function readOption(take: () => Token): SourceOption {
  const first = take();
  let name = '';
  for (let token = first; token.text !== '='; token = take()) {
    if (token.kind !== 'word' && !'().'.includes(token.text)) throw unexpected(token, '=');
    name += token.kind === 'word' && /\w$/.test(name) && !token.text.startsWith('.') ? ' ' : token.text;
  }
  const parts = name.match(/\([\w.]+\)|\w+/g) ?? [];
  if (name === '' || parts.join('.') !== name) throw new SourceError('invalid option name', first.offset);
  const value: string[] = [];
  let depth = 0;
  do {
    const token = take();
    if (depth === 0 && token.kind === 'symbol' && token.text !== '{') throw unexpected(token);
    if (token.text === '{') depth++;
    if (token.text === '}') depth--;
    value.push(token.text);
  } while (depth > 0);
  return { name: parts, value: value.join(' '), offset: first.offset };
}
