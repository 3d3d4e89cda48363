import type { DiskQueue } from '@milena/disk-queue';
import type { PartitionLog } from '@milena/log-store';
import { truncationOffset, type RaftLog } from '@milena/raft';
import { createRaftClient, type RaftClient, type TracedRequest } from './raft-client';
import type { RaftClientHandlers } from './raft-client-handlers';

/** The storage that takes what a replica fetches. */
export interface FetchStorage {
  readonly queue: DiskQueue;
  readonly log: PartitionLog;
  readonly raftLog: RaftLog;
  /** Called when a read fails. */
  onFatal(error: unknown): void;
}

/**
 * Creates a RaftClient whose fetches wait for the disk, so that the event loop need not. A Fetch or FetchSnapshot request
 * waits while the write buffer is full, and a response with a diverging epoch until the log can be truncated without a
 * read. To the state machine, both look like a slow network.
 */
export function createDiskAwareClient(
  options: Parameters<typeof createRaftClient>[0],
  { queue, log, raftLog, onFatal }: FetchStorage,
): RaftClient {
  const { handlers } = options;
  let held: TracedRequest | undefined;
  let isWaiting = false;
  let isClosed = false;

  const onResponse: RaftClientHandlers['onResponse'] = (request, response) => {
    if (isClosed) return;
    const diverging = response.type === 'fetch' ? response.divergingEpoch : undefined;
    const preparing = diverging && log.prepareTruncation(truncationOffset(raftLog, diverging));
    if (preparing === undefined) handlers.onResponse(request, response);
    else preparing.then(() => onResponse(request, response)).catch(onFatal);
  };
  const client = createRaftClient({ ...options, handlers: { ...handlers, onResponse } });

  function sendHeld(): void {
    if (held === undefined || isClosed || queue.failure !== undefined) return;
    if (queue.queuedBytes < queue.bytesMax) {
      client.send(held);
      held = undefined;
    } else if (!isWaiting) {
      isWaiting = true;
      queue.afterWritten(queue.written + 1, () => {
        isWaiting = false;
        sendHeld();
      });
    }
  }

  return {
    ...client,
    send(request) {
      if (request.request.type !== 'fetch' && request.request.type !== 'fetchSnapshot') return client.send(request);
      // The state machine sends a new fetch only after abandoning the previous one.
      const abandoned = held;
      if (abandoned !== undefined)
        options.timers.after(0, () => isClosed || handlers.onFailure(abandoned, 'cancelled'));
      held = request;
      sendHeld();
    },
    close() {
      isClosed = true;
      client.close();
    },
  };
}
