import { MalformedInput } from '@milena/bytes';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import type { PayloadOptions } from '@milena/platform';
import { compareAvro, fingerprint, type AvroType } from '@milena/schemas';
import type { SchemaFormat } from '../schema-format';
import { parseJson } from './avro-json';
import { checkDefaults } from './check-defaults';
import { decodeValue, formatBytes } from './decode-value';
import { bytesOf, encodeValue } from './encode-value';
import { SchemaParser } from './parse-schema';
import { printSchema } from './print-schema';

export interface AvroSchema {
  readonly text: string;
  readonly type: AvroType;
  /** The full names of the types that the references define. */
  readonly imported: readonly string[];
}

function attempt<T>(code: ErrorName, subject: string, run: () => T): Result<T> {
  try {
    return success(run());
  } catch (error) {
    if (error instanceof MalformedInput) return failure(code, `${subject}: ${error.message}.`);
    throw error;
  }
}

/** Confluent's serializers write a value of the schema `"bytes"` without its length. */
const isRaw = (type: AvroType, { framing }: PayloadOptions): boolean =>
  framing === 'confluent' && type.kind === 'bytes';

/** Apache Avro. The lib's README describes the JSON form of its values. */
export const avroFormat: SchemaFormat<AvroSchema> = {
  parse({ text, imports }) {
    const parser = new SchemaParser();
    for (const each of imports) {
      const parsed = attempt('INVALID_REQUEST', `Invalid Avro reference "${each.name}"`, () => parser.parse(each.text));
      if (!parsed.ok) return parsed;
    }
    const imported = parser.names;
    return attempt('INVALID_REQUEST', 'Invalid Avro schema', () => ({ text, type: parser.parse(text), imported }));
  },

  forms({ type, imported }) {
    // Other registries store schemas with invalid defaults. Those stay readable, but no new one is accepted.
    const checked = attempt('INVALID_REQUEST', 'Invalid Avro schema', () => checkDefaults(type, new Set(imported)));
    if (!checked.ok) throw new MalformedInput(checked.error.message);
    const canonical = printSchema(type, { imported, isSorted: false });
    const normalized = printSchema(type, { imported, isSorted: true });
    // Karapace sorts the keys of JSON objects when it stores a schema. A fingerprint ignores their order.
    return {
      canonical,
      normalized,
      keys: { asWritten: fingerprint(canonical) + normalized, sorted: normalized, normalized },
    };
  },

  compare: ({ reader, writer }) => compareAvro({ reader: reader.type, writer: writer.type }),

  serialize: ({ text }) => text,

  decode({ type }, payload, options) {
    const bytes = Buffer.from(payload.buffer, payload.byteOffset, payload.length);
    return attempt('INVALID_RECORD', 'The payload does not match the Avro schema', () => ({
      json: isRaw(type, options) ? formatBytes(type, bytes) : decodeValue(type, bytes),
      typeName: 'name' in type ? type.name : '',
    }));
  },

  encode: ({ type }, text, options) =>
    attempt('INVALID_RECORD', 'The JSON does not match the Avro schema', () => {
      const json = parseJson(text);
      return isRaw(type, options) ? bytesOf(type, { json, path: '', isDefault: false }) : encodeValue(type, json);
    }),
};
