import { RestoreRecordSchema } from '@milena/proto/metadata/restore_records';
import { recordMessage } from '../codec/record-message';
import { longFromWire } from '../codec/wire-values';
import type { PartTable, RecordTypes } from './record-type';

/** The restore from a backup that has created, or is creating, the cluster's content (decision 87). */
export interface RestoreState {
  /** The `remote.log.restore.url` with which the restore began. */
  readonly sourceUrl: string;
  /** Ranks this cluster's backups above those of its source. A cluster that was not restored has generation 0. */
  readonly generation: number;
  readonly isComplete: boolean;
  /** The name of the recovery point that every attempt restores; empty if the backup has none. */
  readonly recoveryPoint: string;
  /** The `--as-of` time that every attempt must have, in milliseconds since 1970; 0 for none. */
  readonly asOfMs: number;
}

/** A restore has begun, or is complete. */
export interface RestoreRecord extends RestoreState {
  readonly type: 'RestoreRecord';
}

export interface RestoreParts {
  restore: RestoreState | undefined;
}

function restoreState({ sourceUrl, generation, isComplete, recoveryPoint, asOfMs }: RestoreState): RestoreState {
  return { sourceUrl, generation, isComplete, recoveryPoint, asOfMs };
}

export const RESTORE_RECORD_TYPES: RecordTypes<RestoreRecord, RestoreParts> = {
  RestoreRecord: {
    id: 111,
    message: recordMessage(
      RestoreRecordSchema,
      (record: RestoreRecord) => ({ ...restoreState(record), asOfMs: BigInt(record.asOfMs) }),
      (message) => ({ type: 'RestoreRecord', ...restoreState({ ...message, asOfMs: longFromWire(message.asOfMs) }) }),
    ),
    replay: (draft, record) => {
      draft.restore = restoreState(record);
    },
  },
};

export const RESTORE_PARTS: PartTable<RestoreParts, RestoreRecord> = {
  restore: {
    empty: undefined,
    snapshot: (restore) => (restore === undefined ? [] : [{ type: 'RestoreRecord', ...restore }]),
  },
};
