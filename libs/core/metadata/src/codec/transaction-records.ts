import { AbortTransactionRecordSchema, BeginTransactionRecordSchema, EndTransactionRecordSchema } from '@milena/proto';
import type { AbortTransactionRecord, BeginTransactionRecord, EndTransactionRecord } from '../metadata-record';
import { recordMessage, type RecordMessage } from './record-message';

/** Protobuf codec of BeginTransactionRecord. */
export const beginTransactionMessage: RecordMessage<BeginTransactionRecord> = recordMessage(
  BeginTransactionRecordSchema,
  ({ name }: BeginTransactionRecord) => ({ name }),
  ({ name }) => ({ type: 'BeginTransactionRecord', name }),
);

/** Protobuf codec of EndTransactionRecord. */
export const endTransactionMessage: RecordMessage<EndTransactionRecord> = recordMessage(
  EndTransactionRecordSchema,
  () => ({}),
  () => ({ type: 'EndTransactionRecord' }),
);

/** Protobuf codec of AbortTransactionRecord. */
export const abortTransactionMessage: RecordMessage<AbortTransactionRecord> = recordMessage(
  AbortTransactionRecordSchema,
  ({ reason }: AbortTransactionRecord) => ({ reason }),
  ({ reason }) => ({ type: 'AbortTransactionRecord', reason }),
);
