const shownChars = 40;

/** What was asked, as it is named in known-differences.txt: `create ~/a flags=1`. */
export function question(operation, { path, steps, ...rest }) {
  const inner = steps?.map(([name, body]) => question(name, body));
  // A zxid that a server gave is its own.
  const details = Object.entries(rest).map(([name, value]) =>
    typeof value === 'bigint' ? undefined : `${name}=${shown(value)}`,
  );
  return [operation, path, ...(inner === undefined ? [] : [`[${inner.join(', ')}]`]), ...details]
    .filter((part) => part !== undefined)
    .join(' ');
}

function shown(value) {
  if (value === null) return 'null';
  if (Array.isArray(value)) return `[${value.map(shown).join(' ')}]`;
  // an entry of an access control list
  if (typeof value === 'object' && !Buffer.isBuffer(value)) return Object.values(value).join(':');
  const text = `${value}`;
  return text.length > shownChars || Buffer.isBuffer(value) ? `${text.length} bytes` : text;
}
