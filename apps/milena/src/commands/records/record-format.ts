import { isUtf8 } from 'node:buffer';
import { CommandFailure } from '@milena/cli-runtime';

/** A record as `consume` prints it. */
export interface ConsumedRecord {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  /** Record timestamp in milliseconds since the Unix epoch. */
  readonly timestamp: number;
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly { readonly key: string; readonly value: Buffer | null }[];
}

/** Turns a record into the bytes to print. */
export type RecordPrinter = (record: ConsumedRecord) => Buffer;

type Part = (record: ConsumedRecord) => Buffer | string;

const NOTHING = Buffer.alloc(0);
const FIELDS: Readonly<Record<string, Part>> = {
  t: ({ topic }) => topic,
  p: ({ partition }) => `${partition}`,
  o: ({ offset }) => `${offset}`,
  k: ({ key }) => key ?? NOTHING,
  v: ({ value }) => value ?? NOTHING,
  s: ({ value }) => value ?? NOTHING,
  T: ({ timestamp }) => `${timestamp}`,
  h: ({ headers }) => headers.map(({ key, value }) => `${key}=${value?.toString() ?? ''}`).join(','),
  K: ({ key }) => `${key?.length ?? -1}`,
  S: ({ value }) => `${value?.length ?? -1}`,
  '%': () => '%',
};
const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '0': '\0', '\\': '\\' };

/**
 * Creates the printer for a `--format`. `json` and `ndjson` print one line of JSON per record. Anything else is a
 * template: `%t %p %o` are topic, partition and offset, `%k %v` (or `%s`) the raw key and value, `%K %S` their lengths
 * (-1 for null), `%T` the timestamp and `%h` the headers; backslash escapes are as in C. Throws a CommandFailure for an
 * unknown placeholder.
 */
export function recordPrinter(format: string): RecordPrinter {
  if (format === 'json' || format === 'ndjson') return (record) => Buffer.from(`${JSON.stringify(asData(record))}\n`);
  const parts = [...format.matchAll(/%(.?)|\\(.?)|[^%\\]+/gs)].map(([text, field, escape]): Part => {
    if (field !== undefined) return fieldPart(field);
    const plain = escape === undefined ? text : (ESCAPES[escape] ?? text);
    return () => plain;
  });
  return (record) => Buffer.concat(parts.map((part) => toBuffer(part(record))));
}

function fieldPart(field: string): Part {
  const part = Object.hasOwn(FIELDS, field) ? FIELDS[field] : undefined;
  if (part !== undefined) return part;
  const known = Object.keys(FIELDS)
    .map((each) => `%${each}`)
    .join(' ');
  throw new CommandFailure(2, `--format: unknown placeholder %${field}; use ${known}, or json or ndjson`);
}

function toBuffer(part: Buffer | string): Buffer {
  return typeof part === 'string' ? Buffer.from(part) : part;
}

/**
 * Converts a record for JSON output. Bytes that are not UTF-8 go in a `...Base64` field, so they cannot be mistaken for
 * text.
 */
function asData({ topic, partition, offset, timestamp, key, value, headers }: ConsumedRecord): object {
  return {
    topic,
    partition,
    offset,
    timestamp,
    ...textOrBase64('key', key),
    ...textOrBase64('value', value),
    headers: headers.map((header) => ({ key: header.key, ...textOrBase64('value', header.value) })),
  };
}

function textOrBase64(name: string, bytes: Buffer | null): object {
  if (bytes === null) return { [name]: null };
  return isUtf8(bytes) ? { [name]: bytes.toString() } : { [`${name}Base64`]: bytes.toString('base64') };
}
