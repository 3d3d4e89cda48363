import { readFileSync } from 'node:fs';
import { decodeText, InvalidText } from '@milena/model/text';

/** The paths of the options that are written as one text, which is JSON for a mapping or a list. */
const CONTENT = /^(topics\/[^/]*\/messages\/(key|value|headers\/[^/]*)|schemaRegistry\/subjects\/[^/]*\/schema)$/;
/** The paths of the options that are config values, where nothing after the key is an empty text. */
const CONFIG_VALUE = /^(config|env|topics\/[^/]*\/config)\/[^/]*$/;
/** The options that are numbers or booleans. All others are texts. */
const NOT_TEXT = new RegExp(
  `^(${[
    'brokers|port|firstBrokerId|developmentDefaults',
    'chaos(/seed)?',
    'tls(/clientCertificates)?',
    'acls/(cluster|prefixed)',
    'schemaRegistry(/port|/subjects/[^/]*/references/version)?',
    'topics/[^/]*/(partitions|replicationFactor|messages/(partition|timestamp))',
  ].join('|')})$`,
);
/** Templates put every value in quotes. */
const QUOTED_LITERAL = /^(0|[1-9]\d*|true|false)$/;
const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;

/** A scalar that YAML reads as a number, a boolean or a date, with its text in the file. */
class TypedScalar {
  constructor(
    readonly source: string,
    readonly value: unknown,
  ) {}
}

/**
 * Returns the content of a YAML or JSON file, for `parseSeed`. Names, configs and records stay as they were typed: `007`
 * does not become 7. Throws if the file is unreadable or malformed.
 */
export async function readSeedFile(path: string): Promise<unknown> {
  // Loaded on demand, because most clusters start without a file.
  const { LineCounter, parseDocument, visit } = await import('yaml');
  const lineCounter = new LineCounter();
  // A carriage return alone is a line break of YAML, which the parser does not know.
  const text = decodeText(readFileSync(path), path).replace(/\r\n?/g, '\n');
  const document = parseDocument(text, { lineCounter, merge: true, prettyErrors: false });
  // The parser only warns of an unknown tag, and would drop the word from `value: !urgent`.
  const [problem] = [...document.errors, ...document.warnings];
  if (problem !== undefined) throw new InvalidText(path, lineCounter.linePos(problem.pos[0]).line, problem.message);
  visit(document, {
    Scalar(position, scalar) {
      const { source = '', value } = scalar;
      if (typeof value === 'string' || typeof value === 'symbol' || value instanceof Uint8Array) return;
      if (position === 'key') scalar.value = source;
      else if (value !== null) scalar.value = new TypedScalar(source, value);
    },
  });
  return optionOf(document.toJS({ mapAsMap: true }), '') ?? {};
}

/** Converts the option at `path`, which is its keys joined by slashes. A listed topic has the path of a named one. */
function optionOf(given: unknown, path: string): unknown {
  if (given instanceof TypedScalar) return NOT_TEXT.test(path) ? given.value : given.source;
  if (typeof given === 'string' && NOT_TEXT.test(path) && QUOTED_LITERAL.test(given)) return JSON.parse(given);
  if (given === null) return CONFIG_VALUE.test(path) ? '' : null;
  if (!Array.isArray(given) && !(given instanceof Map)) return given;
  if (CONTENT.test(path)) return jsonText(given);
  if (Array.isArray(given)) return given.map((item) => optionOf(item, path === 'topics' ? 'topics/' : path));
  const pathOf = (key: string): string => (path === '' ? key : `${path}/${key.replaceAll('/', '')}`);
  return Object.fromEntries([...given].map(([key, value]) => [key, optionOf(value, pathOf(String(key)))]));
}

/** Keeps the digits of a number and the order of the keys. What is no number of JSON, such as `007`, becomes a string. */
function jsonText(given: unknown): string {
  if (Array.isArray(given)) return `[${given.map(jsonText).join()}]`;
  if (given instanceof Map)
    return `{${[...given].map(([key, value]) => `${JSON.stringify(String(key))}:${jsonText(value)}`).join()}}`;
  if (!(given instanceof TypedScalar)) return JSON.stringify(given);
  if (typeof given.value === 'boolean') return String(given.value);
  return JSON_NUMBER.test(given.source) ? given.source : JSON.stringify(given.source);
}
