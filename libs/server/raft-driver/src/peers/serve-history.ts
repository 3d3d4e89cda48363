import {
  describeHistoryRpc,
  readHistoryRpc,
  readHistorySnapshotRpc,
  type RetainedHistory,
  type Rpc,
} from '@milena/cluster-protocol';
import { awaitFetch, runSteps, type PartitionLog } from '@milena/log-store';
import { failure, offset, success, timestampMs, type Offset, type Result } from '@milena/model';
import { DiskError, type ServiceHost } from '@milena/platform';
import type { SnapshotStore } from '../snapshots/snapshot-store';

/** Size of one read. A larger batch is read in one piece. */
const READ_BYTES_MAX = 256 * 1024;

/** The storage of a running voter. */
export interface CommittedStorage {
  readonly nodeId: number;
  readonly log: PartitionLog;
  readonly snapshots: SnapshotStore;
  readonly highWatermark: Offset;
}

/** The error for an offset of the metadata log that retention has deleted. */
export function notRetained(startOffset: number): ReturnType<typeof failure> {
  return failure(
    'OFFSET_OUT_OF_RANGE',
    `the metadata log no longer reaches back to that point: its first retained offset is ${startOffset}`,
    { about: { first_retained_offset: `${startOffset}` } },
  );
}

/** Registers HistoryService. `storage` returns undefined while the voter does not know what is committed. */
export function serveHistory(host: ServiceHost, storage: () => CommittedStorage | undefined): void {
  function serve<Request, Response>(
    rpc: Rpc<Request, Response>,
    handle: (request: Request, committed: CommittedStorage) => Result<Response> | Promise<Result<Response>>,
  ): void {
    host.unary(rpc.method, async (bytes) => {
      const committed = storage();
      const response =
        committed === undefined
          ? failure('NOT_CONTROLLER', 'this controller does not know the high watermark yet')
          : await handle(rpc.decodeRequest(bytes), committed);
      return response.ok ? success(rpc.encodeResponse(response.value)) : response;
    });
  }
  serve(describeHistoryRpc, describeHistory);
  serve(readHistoryRpc, async (from, { log, highWatermark }): Promise<Result<Uint8Array>> => {
    if (from < log.logStartOffset) return notRetained(log.logStartOffset);
    if (from >= highWatermark) return success(Buffer.alloc(0));
    const read = await awaitFetch(
      log.fetch({ from, upTo: highWatermark, maxBytes: READ_BYTES_MAX, minOneBatch: true }),
    );
    if (from < log.logStartOffset) return notRetained(log.logStartOffset);
    return read.ok ? success(read.value.records) : read;
  });
  serve(readHistorySnapshotRpc, async ({ id, position }, { snapshots, nodeId }) => {
    const name = `the snapshot at offset ${id.offset}`;
    try {
      const chunk = await runSteps(snapshots.read(id, position, READ_BYTES_MAX));
      return chunk === undefined
        ? failure('SNAPSHOT_NOT_FOUND', `controller ${nodeId} does not have ${name}; retry`)
        : success({ chunk, nodeId });
    } catch (error) {
      if (!(error instanceof DiskError)) throw error;
      return failure('KAFKA_STORAGE_ERROR', `controller ${nodeId} failed to read ${name}: ${error.code}`);
    }
  });
}

async function describeHistory(
  timeMs: number | undefined,
  { log, snapshots, highWatermark }: CommittedStorage,
): Promise<Result<RetainedHistory>> {
  const found = timeMs === undefined ? success(undefined) : await log.offsetForTimestampAsync(timestampMs(timeMs));
  if (!found.ok) return found;
  return success({
    startOffset: log.logStartOffset,
    endOffset: highWatermark,
    sizeInBytes: log.sizeInBytes,
    snapshots: snapshots.ids.filter((id) => id.offset >= log.logStartOffset && id.offset <= highWatermark),
    offsetAtTime: offset(Math.min(found.value?.offset ?? highWatermark, highWatermark)),
  });
}
