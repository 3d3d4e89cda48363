import fc from 'fast-check';
import { ZNODE_RECORD_TYPES } from '../records/znode-record-types';
import type { ZnodeChange, ZnodeTransactionRecord } from '../znodes/znode-records';
import { decodePlainTransaction, encodePlainTransaction } from './plain-znode-records';

const znodeTransactionMessage = ZNODE_RECORD_TYPES.ZnodeTransactionRecord.message;

const path = fc.oneof(
  { weight: 9, arbitrary: fc.stringMatching(/^[ -~]{1,200}$/) },
  fc.constantFrom('', '/ü', '/', 'x'.repeat(20_000)),
);
const data = fc.option(
  fc.uint8Array({ maxLength: 300 }).map((bytes) => Buffer.from(bytes)),
  { nil: undefined },
);
const change: fc.Arbitrary<ZnodeChange> = fc.oneof(
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('data' as const), path, data }, { noNullPrototype: true }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('delete' as const), path }, { noNullPrototype: true }) },
  path.map((each): ZnodeChange => ({ kind: 'acl', path: each, acl: [] })),
);
const times = fc.oneof(
  fc.integer({ min: 1_600_000_000_000, max: 1_900_000_000_000 }),
  fc.constantFrom(0, 1, 127, 128, 2 ** 49 - 1, 2 ** 49, 2 ** 52, -1),
);
const transactions = fc
  .record({ timeMs: times, changes: fc.array(change, { maxLength: 4 }) }, { noNullPrototype: true })
  .map((record): ZnodeTransactionRecord => ({ type: 'ZnodeTransactionRecord', ...record }));

const read = (bytes: Buffer): ZnodeTransactionRecord | undefined => {
  try {
    return znodeTransactionMessage.decode(bytes);
  } catch {
    return undefined;
  }
};

describe('the fast path for znode transaction records', () => {
  it('writes the same bytes as the generated code, and decodes them equally', () => {
    fc.assert(
      fc.property(transactions, (record) => {
        const generated = Buffer.from(znodeTransactionMessage.encode(record));
        expect(encodePlainTransaction(record) ?? generated).toEqual(generated);
        expect(decodePlainTransaction(generated) ?? record).toStrictEqual(record);
      }),
      { seed: 1, numRuns: 1_000 },
    );
  });

  it('handles ordinary writes, and copies their data out of the input buffer', () => {
    const written: ZnodeTransactionRecord = {
      type: 'ZnodeTransactionRecord',
      timeMs: 1_790_000_000_123,
      changes: [
        { kind: 'data', path: '/app/lock', data: Buffer.alloc(300, 1) },
        { kind: 'data', path: '/app/null', data: undefined },
        { kind: 'delete', path: '/app/gone' },
      ],
    };
    const bytes = encodePlainTransaction(written)!;
    const message = Buffer.concat([Buffer.alloc(10_000), bytes]).subarray(10_000);
    expect(decodePlainTransaction(message)).toStrictEqual(written);
    const [first] = decodePlainTransaction(message)!.changes;
    expect(first?.kind === 'data' && first.data?.buffer.byteLength).toBe(300);
  });

  it('falls back to the generated code for truncated or unusual input, and never reads past the end', () => {
    const strange = fc.oneof(
      fc.uint8Array({ maxLength: 40 }).map((bytes) => Buffer.from(bytes)),
      fc.tuple(transactions, fc.nat(), fc.nat(255)).map(([record, at, byte]) => {
        const bytes = Buffer.from(znodeTransactionMessage.encode(record));
        if (bytes.length > 0) bytes[at % bytes.length] = byte;
        return at % 3 === 0 ? bytes.subarray(0, at % (bytes.length + 1)) : bytes;
      }),
    );
    fc.assert(
      fc.property(strange, (bytes) => {
        const plain = decodePlainTransaction(bytes);
        if (plain !== undefined) expect(plain).toStrictEqual(read(bytes));
      }),
      { seed: 3, numRuns: 5_000 },
    );
  });
});
