import { timestampMs } from '@bufbuild/protobuf/wkt';
import { Code, ConnectError } from '@connectrpc/connect';
import { RecordService, type Record as KafkaRecord } from '@milena/proto/admin/record';
import { useMemo, type ReactNode } from 'react';
import { formatBytes, plural } from '../../../format/numbers';
import { Button } from '../../../ui/button';
import { Grpcurl } from '../../../ui/grpcurl';
import { Empty, ErrorNotice, Loading } from '../../../ui/notices';
import type { RecordQuery } from './record-query';
import { RecordTable, UntestedNotice } from './record-table';
import { useRecordScan, type RecordScan } from './use-record-scan';

const timeOf = ({ time }: KafkaRecord): number => (time === undefined ? 0 : timestampMs(time));

/** The records that a listing or a search has found, with its progress. */
export function ScannedRecords({
  query,
  onReload,
}: {
  readonly query: RecordQuery;
  readonly onReload: () => void;
}): ReactNode {
  const { scan, stop, resume } = useRecordScan(query);
  const isNewest = query.start.position?.case === 'newest';
  const records = useMemo(
    () => (isNewest ? scan.records.toReversed().sort((left, right) => timeOf(right) - timeOf(left)) : scan.records),
    [isNewest, scan.records],
  );
  const [label, onPress] = (
    {
      running: ['Stop', stop],
      paused: ['Continue', resume],
      full: ['Load next', resume],
      complete: ['Refresh', onReload],
    } as const
  )[scan.state];
  const none = query.filter === undefined ? 'There are no records at this position.' : 'No record matches the search.';
  return (
    <>
      <ErrorNotice error={scan.error} />
      {scan.error !== undefined && ConnectError.from(scan.error).code === Code.Unavailable && (
        <p className="muted">If only some partitions are unavailable, enter the others in the Partitions field.</p>
      )}
      <UntestedNotice count={scan.skippedRecordCount} />
      <RecordTable
        key={scan.dropped}
        parent={query.parent}
        records={records}
        status={<span role="status">{describeScan(query, scan)}</span>}
        button={<Button onPress={onPress}>{label}</Button>}
        empty={scan.state === 'running' ? <Loading /> : scan.state === 'complete' && <Empty>{none}</Empty>}
      />
      {query.filter === undefined ? (
        <Grpcurl method={RecordService.method.listRecords} request={() => query} />
      ) : (
        <Grpcurl method={RecordService.method.searchRecords} request={() => query} />
      )}
    </>
  );
}

function describeScan({ start, filter }: RecordQuery, scan: RecordScan): string {
  const { records, dropped, state } = scan;
  const count = filter === undefined ? plural(records.length, 'record') : plural(records.length, 'match', 'matches');
  const found = dropped === 0 ? count : `${count} after the first ${dropped}`;
  const rest = { running: 'Reading…', paused: 'Not finished.', full: 'More may follow.', complete: '' }[state];
  if (filter !== undefined) {
    const scanned = `${plural(scan.scannedRecordCount, 'record')} (${formatBytes(scan.scannedBytes)})`;
    return `${found} in ${scanned}. ${rest || 'The search is complete.'}`;
  }
  if (start.position?.case !== 'newest') return `${found}, by partition and offset. ${rest}`;
  return `${found} in the last ${start.position.value} offsets of each partition, newest first. ${rest}`;
}
