import type { RecordingRegistryClient } from '../recording-registry-client.ts';
import { avro, record } from '../schemas.ts';

const suits = (symbols: string[], fallback?: string) => ({ type: 'enum', name: 'Suit', symbols, default: fallback });
const PAIRS: Record<string, [old: unknown, next: unknown]> = {
  'int to long': ['int', 'long'],
  'long to float': ['long', 'float'],
  'string to bytes': ['string', 'bytes'],
  'string to int': ['string', 'int'],
  'make nullable': ['string', ['null', 'string']],
  'add a branch': [
    ['null', 'int'],
    ['null', 'int', 'string'],
  ],
  'widen items': [
    { type: 'array', items: 'int' },
    { type: 'array', items: 'double' },
  ],
  'array to map': [
    { type: 'array', items: 'long' },
    { type: 'map', values: 'long' },
  ],
  'add a field': [record('R'), record('R', ['a', 'int'])],
  'add a field with a default': [record('R'), record('R', ['a', 'int', 0])],
  'rename a record': [record('R'), record('Q')],
  'rename a record with an alias': [record('R'), { ...record('Q'), aliases: ['R'] }],
  'rename a field with an alias': [
    record('R', ['a', 'int']),
    { ...record('R'), fields: [{ name: 'b', type: 'int', aliases: ['a'] }] },
  ],
  'add a symbol': [suits(['A']), suits(['A', 'B'])],
  'add a symbol with a default': [suits(['A'], 'A'), suits(['A', 'B'], 'A')],
  'resize a fixed': [
    { type: 'fixed', name: 'F', size: 1 },
    { type: 'fixed', name: 'F', size: 2 },
  ],
  'extend a recursive record': [
    record('L', ['next', ['null', 'L']]),
    record('L', ['next', ['null', 'L']], ['a', 'int']),
  ],
};

export async function sendRequests(registry: RecordingRegistryClient) {
  for (const [title, [old, next]] of Object.entries(PAIRS)) await registry.checkPair(title, avro(old), avro(next));
}
