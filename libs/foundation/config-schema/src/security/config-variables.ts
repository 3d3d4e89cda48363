/** A reference to a config provider: `${provider:key}` or `${provider:path:key}` (KIP-297). */
export interface ConfigVariable {
  /** The variable as written. */
  readonly text: string;
  readonly provider: string;
  /** Empty if the variable has no path. */
  readonly path: string;
  readonly key: string;
}

/** Replaces the variables of a text in one pass, in linear time. Variables in a replacement are not resolved. */
export function replaceConfigVariables(text: string, replace: (variable: ConfigVariable) => string): string {
  return text.replace(/\$\{([^}]*)(\}?)/g, (match, content: string, closing: string) => {
    const [provider = '', ...parts] = content.split(':');
    if (closing === '' || parts.length === 0) return match;
    const [path = '', ...key] = parts.length === 1 ? ['', ...parts] : parts;
    return replace({ text: match, provider, path, key: key.join(':') });
  });
}

/** Whether a text refers to a config provider. */
export function hasConfigVariable(text: string): boolean {
  return replaceConfigVariables(text, () => '') !== text;
}
