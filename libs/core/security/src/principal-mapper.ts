import { failure, success, type Result } from '@milena/model';

const RULE = /\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,|$)/gy;

/** The principal of a certificate's subject (RFC 2253); undefined when no rule fits. */
export type PrincipalMapper = (subject: string) => string | undefined;

function ruleOf([, pattern = '(.*)', replacement = '$1', letters]: RegExpExecArray): PrincipalMapper {
  const isCaseless = pattern.startsWith('(?i)');
  const whole = new RegExp(`^(?:${pattern.slice(isCaseless ? 4 : 0)})$`, isCaseless ? 'i' : '');
  return (subject) => {
    const groups = whole.exec(subject);
    if (groups === null) return undefined;
    const name = replacement.replace(
      /\\(.)|\$(\d)/g,
      (_, literal?: string, group?: string) => literal ?? groups[Number(group)] ?? '',
    );
    return `User:${letters === 'L' ? name.toLowerCase() : letters === 'U' ? name.toUpperCase() : name}`;
  };
}

/** Reads `ssl.principal.mapping.rules` (KIP-371); INVALID_CONFIG says where they go wrong. */
export function principalMapper(text: string): Result<PrincipalMapper> {
  const found = [...(text || 'DEFAULT').matchAll(RULE)];
  const rest = text.slice(found.map(([whole]) => whole).join('').length);
  if (rest !== '') return failure('INVALID_CONFIG', `neither DEFAULT nor RULE:pattern/replacement/[LU]: ${rest}`);
  try {
    const rules = found.map(ruleOf);
    return success((subject) => rules.reduce<string | undefined>((name, rule) => name ?? rule(subject), undefined));
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    return failure('INVALID_CONFIG', error.message);
  }
}
