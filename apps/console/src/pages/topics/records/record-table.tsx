import type { Record as KafkaRecord } from '@milena/proto/admin/record';
import type { ReactNode } from 'react';
import { useLocalPages, type ListWindow } from '../../../api/use-local-pages';
import { formatBytes, plural } from '../../../format/numbers';
import { formatPartitions } from '../../../format/partitions';
import { formatTime } from '../../../format/time';
import { Button } from '../../../ui/button';
import { DataTable, Pager, type Column } from '../../../ui/data-table';
import { Notice } from '../../../ui/notices';
import { useUrlState } from '../../../ui/use-url-state';
import { ExportButton } from './export-button';
import type { ExportSource } from './export-file';
import { positionOf } from './record-data';
import { DataPreview, RecordDialog } from './record-dialog';
import { CSV, JSON_LINES } from './record-export';
import type { RecordQuery } from './record-query';

const PAGE_SIZE = 25;
const PARTITIONS_NAMED_MAX = 20;

interface RecordTableProps {
  readonly query: RecordQuery;
  readonly records: readonly KafkaRecord[];
  /** Reads what an export contains, which may be more than `records`. */
  readonly exported: ExportSource;
  /** What has been read, and the button that controls the reading. */
  readonly status: ReactNode;
  readonly button: ReactNode;
  /** What replaces a table without records. */
  readonly empty: ReactNode;
  /** Set if `records` are a part of a longer listing. */
  readonly window?: ListWindow;
}

/** The records that the browser holds, page by page, and the export. The URL names the record that is open. */
export function RecordTable({ query, records, exported, status, button, empty, window }: RecordTableProps): ReactNode {
  const [opened, open] = useUrlState('record', '', { isStep: true });
  const page = useLocalPages(records, PAGE_SIZE, window);
  const exporting = { topic: query.parent.slice('topics/'.length), source: exported, isDisabled: records.length === 0 };
  return (
    <div className="stack records">
      <UndecodedNotice records={records} />
      <div className="card-heading">
        <p className="muted">{status}</p>
        <div className="row">
          <ExportButton format={JSON_LINES} {...exporting} />
          <ExportButton format={CSV} {...exporting} />
          {button}
        </div>
      </div>
      {records.length === 0 ? (
        <>
          {empty}
          <Pager {...page.paging} />
        </>
      ) : (
        // Rows are keyed by their place, so that a tail updates them in place and the keyboard focus stays.
        <DataTable label="Records" columns={columns(open)} rowKey={(_record, index) => index} empty={null} {...page} />
      )}
      <p className="muted record-note">Browsing joins no consumer group and commits no offsets.</p>
      {opened !== '' && (
        <RecordDialog
          key={opened}
          query={query}
          position={opened}
          loaded={records.find((record) => positionOf(record) === opened)}
          onClose={() => open('')}
        />
      )}
    </div>
  );
}

function columns(open: (position: string) => void): readonly Column<KafkaRecord>[] {
  // A click on the data is a shortcut for the mouse. The keyboard reaches the button with the offset.
  const data =
    (field: 'keyData' | 'valueData') =>
    (record: KafkaRecord): ReactNode => (
      <div className="record-preview" onClick={() => open(positionOf(record))}>
        {record.contentOmitted && field === 'valueData' && <i className="muted">{formatBytes(record.sizeBytes)} </i>}
        <DataPreview
          data={record[field].value}
          decoded={field === 'keyData' ? record.decodedKey : record.decodedValue}
        />
      </div>
    );
  return [
    {
      title: 'Offset',
      kind: 'number',
      cell: (record) => (
        <Button
          variant="quiet"
          aria-label={`Open record ${positionOf(record)}`}
          onPress={() => open(positionOf(record))}
        >
          {`${record.offset}`}
        </Button>
      ),
    },
    { title: 'Partition', kind: 'number', cell: ({ partitionIndex }) => partitionIndex },
    { title: 'Time', cell: ({ time }) => formatTime(time, 'ms') },
    { title: 'Key', cell: data('keyData') },
    { title: 'Value', cell: data('valueData') },
  ];
}

function UndecodedNotice({ records }: Pick<RecordTableProps, 'records'>): ReactNode {
  const errors = records.flatMap(
    ({ decodedKey, decodedValue }) => decodedValue?.errorMessage || decodedKey?.errorMessage || [],
  );
  if (errors.length === 0) return null;
  return (
    <Notice tone="warning">
      Failed to decode {plural(errors.length, 'record')}
      {errors.length > 1 && ', for example'}: {errors[0]}
    </Notice>
  );
}

/** Warns of the `skipped_record_count` of a search. */
export function UntestedNotice({ count }: { readonly count: number }): ReactNode {
  return (
    count > 0 && (
      <Notice tone="warning">
        The search left out {plural(count, 'record')} that it could not test because of size, or could not decode.
      </Notice>
    )
  );
}

/** Warns of the `unavailable_partition_indexes` of a response. `children` is a sentence that states the consequence. */
export function UnavailableNotice({
  partitions,
  children,
}: {
  readonly partitions: readonly number[];
  readonly children: ReactNode;
}): ReactNode {
  if (partitions.length === 0) return null;
  const named = formatPartitions(partitions.toSorted((left, right) => left - right).slice(0, PARTITIONS_NAMED_MAX));
  return (
    <Notice tone="warning">
      No leader is available for {plural(partitions.length, 'partition')}: {named}
      {partitions.length > PARTITIONS_NAMED_MAX && ' and more'}. {children}
    </Notice>
  );
}
