import { isUtf8 } from 'node:buffer';
import { failure, success, type ErrorName, type Result, type SchemaForms } from '@milena/model';
import { compareJsonSchemas, jsonText, jsonViolation, type WrittenJsonSchema } from '@milena/schemas';
import type { SchemaFormat } from '../schema-format';
import { MetaSchemas } from './drafts';
import { InvalidJson, parseJson } from './parse-json';
import { readSchema } from './read-schema';
import { SchemaReferences } from './schema-references';

interface ParsedJsonSchema extends WrittenJsonSchema {
  readonly forms: SchemaForms;
}

/** Returns the result of `run`, or a failure with `code` if it finds invalid input. */
function attempt<T>(code: ErrorName, run: () => T): Result<T> {
  try {
    return success(run());
  } catch (error) {
    if (error instanceof InvalidJson) return failure(code, error.message);
    throw error;
  }
}

function createJsonSchemaFormat(): SchemaFormat<ParsedJsonSchema> {
  const metaSchemas = new MetaSchemas();
  return {
    parse: (resolved) =>
      attempt('INVALID_REQUEST', () => {
        const references = new SchemaReferences(resolved);
        const { value } = references.root;
        // Clients and other registries sort keys, and print numbers in their own way: Java prints 1e-07 as 1E-7.
        const key = jsonText(value, 'comparable');
        const keys = { asWritten: key, sorted: key, normalized: key };
        const forms = { canonical: jsonText(value, 'verbatim'), normalized: jsonText(value, 'sorted'), keys };
        return { ...readSchema(references, metaSchemas), forms };
      }),
    forms: ({ forms }) => forms,
    serialize: ({ forms }) => forms.canonical,
    compare: compareJsonSchemas,
    // Confluent's serializers do not validate by default, so a payload that violates its schema is still shown.
    decode: (_schema, payload) =>
      attempt('INVALID_RECORD', () => {
        if (!isUtf8(payload)) throw new InvalidJson('The payload is not UTF-8 text.');
        const value = parseJson(new TextDecoder().decode(payload), 'the payload');
        return { json: jsonText(value, 'verbatim'), typeName: '' };
      }),
    encode: ({ schema }, text) =>
      attempt('INVALID_RECORD', () => {
        const value = parseJson(text, 'the value');
        const found = jsonViolation(schema, value);
        if (found) throw new InvalidJson(`The value${found.pointer && ` at ${found.pointer}`} ${found.problem}.`);
        return new TextEncoder().encode(jsonText(value, 'verbatim'));
      }),
  };
}

/** JSON Schema, drafts 4, 6, 7, 2019-09 and 2020-12. A payload is JSON text in UTF-8. */
export const jsonSchemaFormat = createJsonSchemaFormat();
