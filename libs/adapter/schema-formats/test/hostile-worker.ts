// A worker whose only format does what the text of a schema or payload says.
import { threadId } from 'node:worker_threads';
import { failure, success, verbatimForms } from '@milena/model';
import type { SchemaFormat } from '../src/schema-format';
import { serveFormats } from '../src/worker/serve-formats';

const recurse = (depth: number): number => recurse(depth + 1) + 1;
const leaked: Buffer[] = [];
let parseCount = 0;

/** Includes system time, which is nearly all that a loop around this call uses. */
function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

function obey(command: string): string {
  const retained: unknown[] = [];
  if (command === 'spin') for (;;);
  if (command === 'slow') for (const endMs = cpuMs() + 500; cpuMs() < endMs;);
  if (command === 'fill heap') for (;;) retained.push(1.5);
  if (command === 'fill buffers') for (;;) retained.push(Buffer.alloc(100_000, Math.sqrt(retained.length)));
  if (command === 'leak') leaked.push(Buffer.alloc(20 * 1024 * 1024));
  if (command === 'recurse') recurse(0);
  if (command === 'throw') throw new Error('x'.repeat(100_000));
  if (command === 'large') return 'x'.repeat(2_000);
  if (command === 'expand') return 'x'.repeat(300_000);
  if (command === 'thread') return String(threadId);
  return command;
}

const format: SchemaFormat<string> = {
  parse({ text }) {
    parseCount += 1;
    return text === 'invalid' ? failure('INVALID_REQUEST', 'Invalid schema.') : success(text);
  },
  forms: (text) => ({ ...verbatimForms(''), canonical: obey(text), normalized: String(parseCount) }),
  compare: ({ reader, writer }) =>
    Array.from({ length: reader === 'many' ? 1_000 : 1 }, () => ({ kind: reader, path: writer, description: writer })),
  serialize: obey,
  decode: (_schema, payload) => success({ json: obey(Buffer.from(payload).toString()), typeName: '' }),
  encode: (_schema, text) => success(Buffer.from(obey(text))),
};

serveFormats({
  AVRO: () => Promise.resolve(format),
  JSON() {
    for (const endMs = performance.now() + 400; performance.now() < endMs;);
    return Promise.resolve(format);
  },
  PROTOBUF: () => Promise.reject(new Error('missing module')),
});
