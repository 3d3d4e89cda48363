/** An operation of a multi, and its fields. */
export type Step = readonly [operation: string, body: RequestBody];

/** The fields of a request. They may be invalid, because the areas also compare how servers reject requests. */
export interface RequestBody {
  path?: string | null;
  steps?: readonly Step[];
  [field: string]: unknown;
}

const shownChars = 40;

/** The name of a request, as used in known-differences.txt: `create ~/a flags=1`. */
export function requestName(operation: string, { path, steps, ...rest }: RequestBody): string {
  const inner = steps?.map(([name, body]) => requestName(name, body));
  // Zxids differ between servers, so they are left out of the name.
  const details = Object.entries(rest).map(([name, value]) =>
    typeof value === 'bigint' ? undefined : `${name}=${shown(value)}`,
  );
  return [operation, path, ...(inner === undefined ? [] : [`[${inner.join(', ')}]`]), ...details]
    .filter((part) => part !== undefined)
    .join(' ');
}

function shown(value: unknown): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return `[${value.map(shown).join(' ')}]`;
  // an entry of an access control list
  if (typeof value === 'object' && !Buffer.isBuffer(value)) return Object.values(value).join(':');
  const text = `${value}`;
  return text.length > shownChars || Buffer.isBuffer(value) ? `${text.length} bytes` : text;
}
