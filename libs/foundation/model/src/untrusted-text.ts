/** Runs of control characters, and of characters that are invisible or reorder the text after them. */
const HIDDEN = /[\p{Cc}\u200b\u2028-\u202e\u2066-\u2069\ufeff]+/gu;

/** A word that no shell changes. zsh expands a leading `=`, and fish a leading `%`. */
const PLAIN_WORD = /^(?![=%])[\w@%+=:,./-]+$/;

/**
 * Replaces control characters and invisible characters by `\xNN` or `\uNNNN`. Clients choose group ids, paths and other
 * texts, which must not control a terminal or forge a line.
 */
export function printable(text: string): string {
  return text.replace(HIDDEN, (run) => [...run].map((character) => escapeOf(character.charCodeAt(0))).join(''));
}

/** Like `printable`, for a text that has lines and tabs of its own. */
export function printableLines(text: string): string {
  return text.replace(/[^\t\n]+/g, printable);
}

/**
 * Quotes one word of a command for sh, bash, zsh and fish; a plain word stays as it is. The result is
 * printable: hidden characters are written as `$'\xNN'`, which bash and zsh read, and fish rejects.
 */
export function shellWord(word: string | number): string {
  const text = `${word}`;
  if (PLAIN_WORD.test(text)) return text;
  if (text === '') return "''";
  // No argument can hold a NUL. bash would drop it, and the word would name something else.
  const nameable = text.replaceAll('\0', printable);
  // fish reads backslashes within single quotes, so they stay outside, as the quotes do.
  return nameable.replace(new RegExp(`(['\\\\])|(${HIDDEN.source})|(?:(?!${HIDDEN.source})[^'\\\\])+`, 'gu'), quoted);
}

function quoted(part: string, escapable: string | undefined, hidden: string | undefined): string {
  if (escapable !== undefined) return `\\${part}`;
  return hidden === undefined ? `'${part}'` : `$'${[...new TextEncoder().encode(part)].map(escapeOf).join('')}'`;
}

function escapeOf(code: number): string {
  return code > 0xff ? `\\u${code.toString(16).padStart(4, '0')}` : `\\x${code.toString(16).padStart(2, '0')}`;
}
