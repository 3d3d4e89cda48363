import { failure, success, type Result } from '@milena/model';
import { javaReplacer } from '@milena/patterns';

const RULE = /\s*(DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,|$)/gy;
const FINAL_LINE_TERMINATOR = /[\n\r\u0085\u2028\u2029]$/;

/** Maps the subject of a certificate (RFC 2253) to a principal; undefined if no rule matches. */
export type PrincipalMapper = (subject: string) => string | undefined;

/** Compiles one mapping rule. Throws SyntaxError if its pattern or replacement is invalid or unsupported. */
function ruleOf([, , pattern, replacement = '', letters]: RegExpExecArray): PrincipalMapper {
  if (pattern === undefined) return (subject) => `User:${subject}`;
  const replacer = javaReplacer({ pattern, replacement });
  // Kafka reads an escaped `\$2` as a group reference too, and fails every authentication if the group does not exist.
  javaReplacer({ pattern, replacement: replacement.match(/\$\d/g)?.join('') ?? '' });
  return (subject) => {
    if (!replacer.matches(subject)) return undefined;
    // Kafka searches the subject again to replace, and the search can find a shorter match or several.
    const name = replacer.replaceAll(subject);
    return `User:${letters === 'L' ? name.toLowerCase() : letters === 'U' ? name.toUpperCase() : name}`;
  };
}

/**
 * Parses `ssl.principal.mapping.rules` (KIP-371), whose patterns and replacements are Java's. INVALID_CONFIG names the first rule
 * that is invalid or uses unsupported syntax.
 */
export function principalMapper(text: string): Result<PrincipalMapper> {
  const found = [...text.matchAll(RULE)];
  const rest = text.slice(found.map(([match]) => match).join('').length);
  if (rest !== '')
    return failure('INVALID_CONFIG', `expected DEFAULT or RULE:pattern/replacement/[LU], but found: ${rest}`);
  const rules: PrincipalMapper[] = [];
  for (const rule of found) {
    try {
      rules.push(ruleOf(rule));
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      return failure('INVALID_CONFIG', `${rule[1] ?? ''}: ${error.message}`);
    }
  }
  const usesDollar = found.some(([, , pattern]) => pattern?.includes('$'));
  return success((subject) =>
    // Java's `$` also matches before a final line terminator, and RE2's does not: such a subject could get another principal.
    usesDollar && FINAL_LINE_TERMINATOR.test(subject)
      ? undefined
      : rules.reduce<string | undefined>((name, rule) => name ?? rule(subject), undefined),
  );
}
