import type { Transport } from '@connectrpc/connect';
import { useTransport } from '@connectrpc/connect-query';
import type { Record as KafkaRecord } from '@milena/proto/admin/record';
import { useEffect, useState } from 'react';
import { isGatewayUnreachable } from '../../../api/describe-error';
import type { ListWindow } from '../../../api/use-local-pages';
import { useOutage } from '../../../api/use-outage';
import { readRecords } from './read-records';
import { BYTES_MAX, heldBytes, RECORDS_MAX } from './record-limits';
import type { RecordQuery } from './record-query';

/** A scan pauses after this many calls, so that a forgotten tab does not read terabytes. */
const CALLS_MAX = 30;

export interface RecordScan {
  readonly records: readonly KafkaRecord[];
  /** `full` holds as many records as fit; to continue drops them. */
  readonly state: 'running' | 'paused' | 'full' | 'complete';
  readonly error?: unknown;
  /** The totals of a search, as in SearchRecordsResponse. */
  readonly scannedRecordCount: number;
  readonly scannedBytes: number;
  readonly skippedRecordCount: number;
  /** The partitions that this and the earlier pages have skipped. */
  readonly unavailablePartitions: readonly number[];
  /** Number of earlier records that made way for those in `records`. */
  readonly dropped: number;
  readonly pageToken: string;
  readonly calls: number;
}

const START: RecordScan = {
  records: [],
  state: 'running',
  scannedRecordCount: 0,
  scannedBytes: 0,
  skippedRecordCount: 0,
  unavailablePartitions: [],
  dropped: 0,
  pageToken: '',
  calls: 0,
};

interface ScanControls {
  readonly scan: RecordScan;
  readonly stop: () => void;
  readonly resume: () => void;
  /** Replaces the records with those before or after them. */
  readonly window: ListWindow;
}

/** Lists or searches records, call by call, until the view is full. `query` must not change: remount with a new key. */
export function useRecordScan(query: RecordQuery): ScanControls {
  const transport = useTransport();
  const [scan, setScan] = useState(START);
  // The states from which the windows so far are read again. The first window retains its records: it has no page
  // token, so reading it again would start at newer records.
  const [windows, setWindows] = useState<readonly RecordScan[]>([]);
  const [isReturning, setReturning] = useState(false);
  useEffect(() => {
    if (scan.state !== 'running') return undefined;
    const stopping = new AbortController();
    void readPage(transport, query, scan, stopping.signal)
      .catch((error: unknown): RecordScan => ({ ...scan, state: 'paused', error }))
      .then((next) => stopping.signal.aborted || setScan(next));
    return () => stopping.abort();
  }, [transport, scan]);
  const resume = (): void => setScan({ ...scan, state: 'running', error: undefined, calls: 0 });
  const isGatewayLost = useOutage()?.unreachable === 'gateway';
  const [wasGatewayLost, setGatewayLost] = useState(isGatewayLost);
  if (wasGatewayLost !== isGatewayLost) {
    setGatewayLost(isGatewayLost);
    if (!isGatewayLost && isGatewayUnreachable(scan.error)) resume();
  }
  const enter = (visited: readonly RecordScan[]): void => {
    setReturning(visited.length < windows.length);
    setWindows(visited);
    setScan(visited.at(-1) ?? START);
  };
  const next = (): void => {
    const dropped = scan.dropped + scan.records.length;
    enter([...(scan.dropped === 0 ? [scan] : windows), { ...scan, records: [], dropped, state: 'running', calls: 0 }]);
  };
  return {
    scan,
    stop: () => setScan({ ...scan, state: 'paused' }),
    resume,
    window: {
      skipped: scan.dropped,
      isLast: scan.state === 'complete',
      startsAtEnd: isReturning,
      previous: windows.length > 1 ? () => enter(windows.slice(0, -1)) : undefined,
      next: scan.state === 'full' ? next : undefined,
    },
  };
}

async function readPage(
  transport: Transport,
  query: RecordQuery,
  scan: RecordScan,
  signal: AbortSignal,
): Promise<RecordScan> {
  const request = { ...query, pageToken: scan.pageToken, pageSize: RECORDS_MAX - scan.records.length };
  const page = await readRecords(transport, request, signal);
  const records = [...scan.records, ...page.records];
  const isFull = records.length >= RECORDS_MAX || heldBytes(records) >= BYTES_MAX;
  const unfinished = scan.calls + 1 < CALLS_MAX ? 'running' : 'paused';
  return {
    records,
    state: page.nextPageToken === '' ? 'complete' : isFull ? 'full' : unfinished,
    scannedRecordCount: scan.scannedRecordCount + page.scannedRecordCount,
    scannedBytes: scan.scannedBytes + page.scannedBytes,
    skippedRecordCount: scan.skippedRecordCount + page.skippedRecordCount,
    unavailablePartitions: [...scan.unavailablePartitions, ...page.unavailablePartitionIndexes],
    dropped: scan.dropped,
    pageToken: page.nextPageToken,
    calls: scan.calls + 1,
  };
}
