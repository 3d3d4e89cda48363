import { useTransport } from '@connectrpc/connect-query';
import { RecordService } from '@milena/proto/admin/record';
import type { ReactNode } from 'react';
import { formatBytes, plural } from '../../../format/numbers';
import { Button } from '../../../ui/button';
import { Grpcurl } from '../../../ui/grpcurl';
import { Empty, ErrorNotice, Loading } from '../../../ui/notices';
import { allPages } from './export-file';
import type { RecordQuery } from './record-query';
import { RecordTable, UnavailableNotice, UntestedNotice } from './record-table';
import { useRecordScan, type RecordScan } from './use-record-scan';

/** The records that a listing or a search has found, with its progress. */
export function ScannedRecords({
  query,
  onReload,
}: {
  readonly query: RecordQuery;
  readonly onReload: () => void;
}): ReactNode {
  const transport = useTransport();
  const { scan, stop, resume, window } = useRecordScan(query);
  const { records, unavailablePartitions } = scan;
  const [label, onPress] = (
    {
      running: ['Stop', stop],
      paused: ['Continue', resume],
      full: ['Refresh', onReload],
      complete: ['Refresh', onReload],
    } as const
  )[scan.state];
  const where = unavailablePartitions.length > 0 ? ' in the available partitions' : '';
  const more = scan.dropped > 0 ? 'more ' : '';
  const none =
    query.filter === undefined
      ? `There are no ${more}records at this position${where}.`
      : `No ${more && 'further '}record${where} matches the search.`;
  return (
    <>
      <ErrorNotice error={scan.error} />
      <UnavailableNotice partitions={unavailablePartitions}>
        The records there are missing from this list.
      </UnavailableNotice>
      <UntestedNotice count={scan.skippedRecordCount} />
      <RecordTable
        key={scan.dropped}
        window={window}
        query={query}
        records={records}
        exported={(signal) => allPages(transport, query, signal)}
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

function describeScan({ newestFirst, filter }: RecordQuery, scan: RecordScan): string {
  const { records, dropped, state } = scan;
  // A count of 0 would look like an empty topic.
  if (scan.error !== undefined && scan.calls === 0 && records.length === 0) return 'The records are unknown.';
  const count = filter === undefined ? plural(records.length, 'record') : plural(records.length, 'match', 'matches');
  const found = dropped === 0 ? count : `${count} after the first ${dropped}`;
  const rest = { running: 'Reading…', paused: 'Not finished.', full: 'More may follow.', complete: '' }[state];
  if (filter !== undefined) {
    const scanned = `${plural(scan.scannedRecordCount, 'record')} (${formatBytes(scan.scannedBytes)})`;
    const end = scan.unavailablePartitions.length > 0 ? 'The search is incomplete.' : 'The search is complete.';
    return `${found} in ${scanned}. ${rest || end}`;
  }
  return `${found}, ${newestFirst ? 'newest first' : 'by partition and offset'}. ${rest}`;
}
