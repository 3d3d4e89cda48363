import { detachedBytes } from '@milena/bytes';
import type { ZnodeChange, ZnodeTransactionRecord } from '../znodes/znode-records';
import { PlainFieldReader, PlainFieldWriter, varintLength } from './plain-fields';

/** The field numbers in znode_records.proto. */
const TRANSACTION = { timeMs: 1, changes: 2 } as const;
const CHANGE = { path: 1, delete: 3, data: 4 } as const;
const DATA = { value: 1 } as const;

/** Maximum size of a field's tag plus length prefix. */
const FIELD_BYTES_MAX = 5;

const isTextInTransaction = (field: number): boolean => field === TRANSACTION.changes;
const isText = (): boolean => true;

/**
 * Fast-path encoder of a ZnodeTransactionRecord that only sets data and deletes znodes, with the same output as the
 * generated code; undefined if the record needs the generated code. Clients can produce thousands of these records per
 * second, and every node reads them all.
 */
export function encodePlainTransaction({ timeMs, changes }: ZnodeTransactionRecord): Buffer | undefined {
  let capacity = 2 * FIELD_BYTES_MAX;
  for (const change of changes) {
    if (change.kind !== 'data' && change.kind !== 'delete') return undefined;
    capacity += FIELD_BYTES_MAX + changeLength(change);
  }
  const writer = new PlainFieldWriter(capacity);
  writer.long(TRANSACTION.timeMs, timeMs);
  for (const change of changes) {
    writer.message(TRANSACTION.changes, changeLength(change));
    if (change.path !== '') writer.text(CHANGE.path, change.path);
    if (change.kind === 'delete') writer.message(CHANGE.delete, 0);
    if (change.kind !== 'data') continue;
    writer.message(CHANGE.data, dataLength(change.data));
    if (change.data !== undefined) writer.bytes(DATA.value, change.data);
  }
  return writer.isPlain ? writer.finish() : undefined;
}

/** Fast-path decoder of a ZnodeTransactionRecord that only sets data and deletes; undefined for any other record. */
export function decodePlainTransaction(bytes: Buffer): ZnodeTransactionRecord | undefined {
  const reader = new PlainFieldReader(bytes);
  const changes: ZnodeChange[] = [];
  let timeMs = 0;
  for (let field = reader.next(isTextInTransaction); field !== 0; field = reader.next(isTextInTransaction)) {
    if (field === TRANSACTION.timeMs) {
      timeMs = reader.long();
      continue;
    }
    const change = field === TRANSACTION.changes ? readChange(reader) : undefined;
    if (change === undefined) return undefined;
    changes.push(change);
  }
  return reader.isPlain ? { type: 'ZnodeTransactionRecord', timeMs, changes } : undefined;
}

function readChange(reader: PlainFieldReader): ZnodeChange | undefined {
  const outer = reader.enter();
  const path = reader.next(isText) === CHANGE.path ? reader.text() : '';
  const kind = reader.next(isText);
  if (path === '' || (kind !== CHANGE.data && kind !== CHANGE.delete)) return undefined;
  const inner = reader.enter();
  const field = reader.next(isText);
  const data = field === DATA.value ? detachedBytes(reader.view()) : undefined;
  const isOver = reader.next(isText) === 0;
  reader.leave(inner);
  if (!isOver || (field !== 0 && (kind === CHANGE.delete || data === undefined))) return undefined;
  if (reader.next(isText) !== 0) return undefined;
  reader.leave(outer);
  return kind === CHANGE.delete ? { kind: 'delete', path } : { kind: 'data', path, data };
}

function changeLength(change: ZnodeChange): number {
  const { length } = change.path;
  const path = length === 0 ? 0 : 1 + varintLength(length) + length;
  const value = change.kind === 'data' ? dataLength(change.data) : 0;
  return path + 1 + varintLength(value) + value;
}

function dataLength(data: Buffer | undefined): number {
  return data === undefined ? 0 : 1 + varintLength(data.length) + data.length;
}
