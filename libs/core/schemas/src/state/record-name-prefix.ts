import { isJsonObject, parseJson } from '../records/json-values';
import type { SchemaContent } from '../records/registry-record';

/** The strings, comments, names and braces of `.proto` text. No alternative can fail after it has read far. */
const PROTOBUF_TOKENS = /"(?:[^"\\\n]+|\\.)*"?|'(?:[^'\\\n]+|\\.)*'?|\/\/.*|\/\*[^]*?(?:\*\/|$)|[\w.]+|[{};=]/g;

/**
 * Returns what precedes the record name in a subject that a record name strategy derives from the schema: nothing for
 * RecordNameStrategy, and `<topic>-` for TopicRecordNameStrategy. Returns undefined for any other subject. The record
 * name is the full name of an Avro schema or of any message in a Protobuf file, or the title of a JSON Schema.
 */
export function recordNamePrefix(subject: string, { type, text }: SchemaContent): string | undefined {
  const last = subject.slice(subject.lastIndexOf('-') + 1);
  const name = type === 'PROTOBUF' ? (hasMessage(text, last) ? last : undefined) : declaredName(type, text);
  if (name === undefined || name === '' || !subject.endsWith(name)) return undefined;
  const prefix = subject.slice(0, -name.length);
  return prefix === '' || prefix.endsWith('-') ? prefix : undefined;
}

function declaredName(type: 'AVRO' | 'JSON', text: string): string | undefined {
  const fields = parseJson(text);
  if (!isJsonObject(fields)) return type === 'AVRO' && typeof fields === 'string' ? fields : undefined;
  // Python's serializer uses the type of an Avro schema that has no name.
  const { title, name = fields['type'], namespace } = fields;
  if (type === 'JSON') return typeof title === 'string' ? title : undefined;
  if (typeof name !== 'string') return undefined;
  return typeof namespace !== 'string' || namespace === '' || name.includes('.') ? name : `${namespace}.${name}`;
}

function hasMessage(text: string, fullName: string): boolean {
  let packagePrefix = '';
  /** For each open brace, the message's name with a dot; undefined if it is no message, or too long to be the one. */
  const scopes: (string | undefined)[] = [];
  const names: string[] = [];
  let keyword = '';
  let name = '';
  for (const [token] of text.matchAll(PROTOBUF_TOKENS)) {
    if (token.startsWith('/')) continue;
    if (token === ';' && keyword === 'package' && scopes.length === 0) packagePrefix = `${name}.`;
    else if (token === '}') scopes.pop();
    else if (token === '{') {
      const outer = scopes.length === 0 ? '' : scopes.at(-1);
      const own = keyword === 'message' && outer !== undefined ? outer + name : undefined;
      if (own !== undefined && fullName.endsWith(own)) names.push(own);
      scopes.push(own !== undefined && own.length < fullName.length ? `${own}.` : undefined);
    }
    keyword = name;
    name = token;
  }
  // The package may be declared after the messages.
  return names.some((each) => packagePrefix + each === fullName);
}
