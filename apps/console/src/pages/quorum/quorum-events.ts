import type { MetadataLogRecord } from '@milena/proto/admin/metadata';

const FENCINGS = ['BrokerRegistrationChangeRecord', 'FenceBrokerRecord', 'UnfenceBrokerRecord'];

/** The record types of the events that cause ISR changes. */
export const CAUSE_TYPES = ['leader-change', ...FENCINGS];

/** The record types that each filter of the timeline reads. */
export const EVENT_TYPES = {
  all: [...CAUSE_TYPES, 'PartitionChangeRecord'],
  elections: ['leader-change'],
  fencings: FENCINGS,
  isr: ['PartitionChangeRecord'],
};

type EventKind = 'Election' | 'Fenced' | 'Unfenced' | 'Shutdown' | 'ISR change';

/** An entry of the timeline. */
export interface QuorumEvent {
  readonly kind: EventKind;
  /** The newest of `records`. */
  readonly record: MetadataLogRecord;
  readonly records: MetadataLogRecord[];
}

/** A change record has only the fields that changed, so its fields tell an event from other changes of the same type. */
function kindOf({ type, fields = {} }: MetadataLogRecord): EventKind | undefined {
  if (type === 'leader-change') return 'Election';
  if (type === 'PartitionChangeRecord') return 'isr' in fields ? 'ISR change' : undefined;
  if (type === 'FenceBrokerRecord' || fields['fenced'] === true) return 'Fenced';
  if (type === 'UnfenceBrokerRecord' || fields['fenced'] === false) return 'Unfenced';
  return fields['inControlledShutdown'] === true ? 'Shutdown' : undefined;
}

/** The events among records of `EVENT_TYPES`, in the same order. ISR changes that were written together are one event. */
export function quorumEvents(records: readonly MetadataLogRecord[]): readonly QuorumEvent[] {
  const events: QuorumEvent[] = [];
  const batchOf = ({ time, traceId }: MetadataLogRecord): string => `${time?.seconds} ${time?.nanos} ${traceId}`;
  for (const record of records) {
    const kind = kindOf(record);
    const last = events.at(-1);
    if (kind === 'ISR change' && last?.kind === kind && batchOf(last.record) === batchOf(record))
      last.records.push(record);
    else if (kind !== undefined) events.push({ kind, record, records: [record] });
  }
  return events;
}
