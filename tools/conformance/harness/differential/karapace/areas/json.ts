import type { RecordingRegistryClient } from '../recording-registry-client.ts';
import { json } from '../schemas.ts';

const string = { type: 'string' };
const open = (properties: object, required?: string[]) => ({ type: 'object', properties, required });
const closed = (properties: object, required?: string[]) => ({
  ...open(properties, required),
  additionalProperties: false,
});
const PAIRS = {
  'integer to number': [{ type: 'integer' }, { type: 'number' }],
  'string to integer': [string, { type: 'integer' }],
  'add a type': [string, { type: ['string', 'null'] }],
  'add a maximum length': [string, { ...string, maxLength: 5 }],
  'raise a minimum': [
    { type: 'number', minimum: 1 },
    { type: 'number', minimum: 2 },
  ],
  'add a pattern': [string, { ...string, pattern: '^a' }],
  'extend an enum': [
    { ...string, enum: ['a'] },
    { ...string, enum: ['a', 'b'] },
  ],
  'add a property to an open object': [open({ a: string }), open({ a: string, b: string })],
  'add a property to a closed object': [closed({ a: string }), closed({ a: string, b: string })],
  'add a required property': [closed({ a: string }), closed({ a: string, b: string }, ['b'])],
  'require a property': [open({ a: string }), open({ a: string }, ['a'])],
  'close an object': [open({ a: string }), closed({ a: string })],
  'widen items': [
    { type: 'array', items: { type: 'integer' } },
    { type: 'array', items: { type: 'number' } },
  ],
  'make items unique': [{ type: 'array' }, { type: 'array', uniqueItems: true }],
  'add an alternative': [{ anyOf: [string] }, { anyOf: [string, { type: 'null' }] }],
  'add a description': [string, { ...string, description: 'text' }],
};

export async function sendRequests(registry: RecordingRegistryClient) {
  for (const [title, [old, next]] of Object.entries(PAIRS)) await registry.checkPair(title, json(old), json(next));
}
