import type { MessageInitShape } from '@bufbuild/protobuf';
import { IsolationLevel, type RecordFilterSchema, type RecordPositionSchema } from '@milena/proto/admin/record';
import type { Topic } from '@milena/proto/admin/topic';
import { parseInt64 } from '../../../format/numbers';
import { parsePartitions } from '../../../format/partitions';
import { parseTime } from '../../../format/time';
import { serdesOf, type SerdeChoice, type SerdeInit } from './serde-choice';

/** What the user has entered. All but schema files is in the URL. */
export interface RecordFields {
  /** `newest`, `oldest`, `offset`, `before-offset`, `time`, `before-time` or `live`. */
  readonly from: string;
  readonly offset: string;
  /** An ISO 8601 time. */
  readonly time: string;
  readonly partition: string;
  readonly search: string;
  /** The field of a RecordFilter that `search` is for. */
  readonly scope: string;
  readonly isRegex: boolean;
  readonly isUncommitted: boolean;
  readonly keys: SerdeChoice;
  readonly values: SerdeChoice;
}

/** The fields that ListRecords, SearchRecords and TailRecords share, and those that select the method. */
export interface RecordQuery {
  readonly parent: string;
  readonly partitionIndexes: number[];
  readonly isolationLevel: IsolationLevel;
  readonly start: MessageInitShape<typeof RecordPositionSchema>;
  readonly newestFirst?: true;
  /** Where a search ends. */
  readonly end?: MessageInitShape<typeof RecordPositionSchema>;
  readonly filter?: MessageInitShape<typeof RecordFilterSchema>;
  readonly keySerde?: SerdeInit;
  readonly valueSerde?: SerdeInit;
}

/** Builds the query. Throws an error that says which field is invalid. */
export function recordQuery({ name, partitionCount }: Topic, fields: RecordFields): RecordQuery {
  const partitionIndexes = parsePartitions(fields.partition, partitionCount);
  const scope = ['key', 'value', 'header'].includes(fields.scope) ? fields.scope : 'text';
  return {
    parent: name,
    partitionIndexes,
    isolationLevel: fields.isUncommitted ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED,
    ...rangeOf(fields),
    ...(fields.search !== '' && { filter: { [scope]: fields.search, regex: fields.isRegex } }),
    ...serdesOf(fields.keys, fields.values),
  };
}

/** A listing reads backwards from a limit. A search reads only forwards, and therefore up to that limit. */
function rangeOf(fields: RecordFields): Pick<RecordQuery, 'start' | 'end' | 'newestFirst'> {
  const position = positionOf(fields);
  if (fields.from !== 'newest' && !fields.from.startsWith('before-')) return { start: position };
  return fields.search === '' ? { start: position, newestFirst: true } : { start: {}, end: position };
}

function positionOf({ from, offset, time }: RecordFields): RecordQuery['start'] {
  if (from === 'newest' || from === 'live') return { position: { case: 'newest', value: 0n } };
  if (from.endsWith('time')) return { position: { case: 'time', value: parseTime(time) } };
  const value = from.endsWith('offset') ? parseInt64('The offset', offset || '0') : 0n;
  if (value < 0n) throw new Error('The offset must not be negative.');
  return { position: { case: 'offset', value } };
}
