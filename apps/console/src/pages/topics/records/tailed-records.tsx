import { RecordService } from '@milena/proto/admin/record';
import { useEffect, useState, type ReactNode } from 'react';
import { useStream } from '../../../api/use-stream';
import { formatCount, plural } from '../../../format/numbers';
import { Button } from '../../../ui/button';
import { Grpcurl } from '../../../ui/grpcurl';
import { Badge, Empty, ErrorNotice, Loading, Notice } from '../../../ui/notices';
import type { RecordQuery } from './record-query';
import { RecordTable, UnavailableNotice, UntestedNotice } from './record-table';
import { TailBuffer, WINDOW_MS, type TailView } from './tail-buffer';

const RENDER_INTERVAL_MS = 500;

/** The records of a live tail. They stay when the tail is stopped, and it resumes where it stopped. */
export function TailedRecords({ query }: { readonly query: RecordQuery }): ReactNode {
  const [isRunning, setRunning] = useState(true);
  const { view, error } = useTail(query, isRunning);
  const { records = [], received = 0, skippedOffsets = 0n, unavailablePartitions: unavailable = [] } = view ?? {};
  const state = !isRunning ? 'Stopped' : error ? 'Disconnected' : view ? 'Live' : 'Connecting';
  const retained = {
    records,
    unavailablePartitionIndexes: unavailable,
    skippedRecordCount: view?.untested ?? 0,
    droppedRecordCount: received - records.length + Number(skippedOffsets),
  };
  const status = (
    <>
      <span role="status">
        <Badge tone={state === 'Live' ? 'success' : 'neutral'}>{state}</Badge>
      </span>{' '}
      {plural(received, 'record')} received
      {received > records.length && `; the last ${formatCount(records.length)} are retained`}.
    </>
  );
  return (
    <>
      <ErrorNotice error={error} />
      {skippedOffsets > 0n && (
        <Notice tone="warning">
          The tail skipped {plural(skippedOffsets, 'offset')} to keep up with the topic. Choose a partition or search to
          receive fewer records.
        </Notice>
      )}
      <UnavailableNotice partitions={unavailable}>The tail continues there when a leader is elected.</UnavailableNotice>
      <UntestedNotice count={view?.untested ?? 0} />
      <RecordTable
        query={query}
        records={records}
        exported={() => [retained]}
        status={status}
        button={<Button onPress={() => setRunning(!isRunning)}>{isRunning ? 'Stop' : 'Resume'}</Button>}
        empty={
          state === 'Connecting' ? (
            <Loading />
          ) : (
            state === 'Live' && <Empty>New records appear here as they are produced.</Empty>
          )
        }
      />
      <Grpcurl method={RecordService.method.tailRecords} request={() => query} />
    </>
  );
}

/** Follows the topic. The view changes at most twice a second, however many messages arrive. */
function useTail(query: RecordQuery, isRunning: boolean): { view: TailView | undefined; error: unknown } {
  const [buffer] = useState(() => new TailBuffer());
  const [view, setView] = useState<TailView>();
  const [jumps, setJumps] = useState(0);
  const error = useStream(RecordService.method.tailRecords, {
    key: isRunning ? `${jumps}` : undefined,
    request: () => ({ ...query, ...buffer.open() }),
    onMessage: async (message) => {
      if (buffer.add(message, performance.now())) return;
      await new Promise((resolve) => setTimeout(resolve, WINDOW_MS));
      setJumps(jumps + 1);
    },
  });
  useEffect(() => {
    if (!isRunning) return undefined;
    const timer = setInterval(() => setView(buffer.view), RENDER_INTERVAL_MS);
    return () => clearInterval(timer);
  }, [buffer, isRunning]);
  return { view, error };
}
