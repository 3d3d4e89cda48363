import { RE2JS, RE2JSException } from 're2js';
import { re2Syntax } from './java-syntax';

/** A pattern of `java.util.regex` with a replacement text. */
export interface JavaReplacer {
  /** Java's `text.matches(pattern)`. */
  matches(text: string): boolean;
  /** Java's `text.replaceAll(pattern, replacement)`. */
  replaceAll(text: string): string;
}

/** Splits a replacement into its literal texts and group numbers. */
function replacementParts(replacement: string, pattern: RE2JS): (string | number)[] {
  const groupCount = pattern.groupCount();
  const names = new Map(Object.entries(pattern.namedGroups()));
  const tokens = replacement.matchAll(/\\(.)|\$\{(\w+)\}|\$(\d+)|[^\\$]+|(.)/gs);
  return [...tokens].flatMap(([token, escaped, name, digits, stray]) => {
    if (stray !== undefined) throw new SyntaxError(`${stray} must be escaped in the replacement`);
    if (name === undefined && digits === undefined) return [escaped ?? token];
    // Java reads as many digits as form the number of an existing group.
    let length = 1;
    while (digits !== undefined && length < digits.length && Number(digits.slice(0, length + 1)) <= groupCount)
      length += 1;
    const group = name === undefined ? Number(digits?.slice(0, length)) : names.get(name);
    if (group === undefined || group > groupCount) throw new SyntaxError(`the pattern has no group ${token}`);
    return [group, digits?.slice(length) ?? ''];
  });
}

function compile(pattern: string): RE2JS {
  try {
    return RE2JS.compile(re2Syntax(pattern));
  } catch (error) {
    throw error instanceof RE2JSException ? new SyntaxError(error.message) : error;
  }
}

/**
 * Compiles a Java pattern and replacement from an operator's configuration, and runs them on RE2, which never backtracks. Throws
 * SyntaxError if either is invalid or uses syntax for which RE2 could give another result than Java.
 *
 * One difference remains for the caller to exclude: Java's `$` also matches before a line terminator that ends the text.
 */
export function javaReplacer(rule: { readonly pattern: string; readonly replacement: string }): JavaReplacer {
  const compiled = compile(rule.pattern);
  const parts = replacementParts(rule.replacement, compiled);
  return {
    matches: (text) => compiled.testExact(text),
    replaceAll(text) {
      const matcher = compiled.matcher(text);
      let result = '';
      let copied = 0;
      for (let from = 0; from <= text.length && matcher.find(from);) {
        result += text.slice(copied, matcher.start());
        result += parts.map((part) => (typeof part === 'string' ? part : (matcher.group(part) ?? ''))).join('');
        copied = matcher.end();
        from = copied === matcher.start() ? copied + 1 : copied;
      }
      return result + text.slice(copied);
    },
  };
}
