import { failure, success, verbatimForms } from '@milena/model';
import type { SchemaEngine } from '../schema-engine';

const MISMATCH = failure('INVALID_RECORD', 'does not match');

/**
 * An engine without parsers, for specs of its callers. A schema's text is the name of its only field: the payload `abc`
 * of the schema `id` is the JSON `{"id":"abc"}`. An empty schema is invalid, and a payload with `!` or NUL does not match.
 * The payload `spin` exceeds the limit on CPU time.
 */
export const fakeSchemaEngine: SchemaEngine = {
  parse: ({ text }) =>
    Promise.resolve(text === '' ? failure('INVALID_REQUEST', 'is empty') : success(verbatimForms(text))),
  compare: () => Promise.resolve(success([])),
  serialize: ({ text }) => Promise.resolve(success(text)),
  decode({ text: name }, payloads) {
    const decode = (text: string) => {
      if (text === 'spin') return failure('REQUEST_TIMED_OUT', 'stopped');
      return text.includes('!') || text.includes('\0')
        ? MISMATCH
        : success({ json: JSON.stringify({ [name]: text }), typeName: name });
    };
    return Promise.resolve(success(payloads.map((payload) => decode(Buffer.from(payload).toString()))));
  },
  encode({ text: name }, texts) {
    const encode = (json: string) => {
      const [, field, text = ''] = /^\{"(\w+)":"(.*)"\}$/.exec(json) ?? [];
      return field === name ? success(Buffer.from(text)) : MISMATCH;
    };
    return Promise.resolve(success(texts.map(encode)));
  },
};
