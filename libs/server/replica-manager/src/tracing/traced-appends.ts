import { MalformedInput, type LazyBytes } from '@milena/bytes';
import { batchesOf } from '@milena/record-batch';
import type { ReplicaFetchResult, TracedBatch } from '@milena/replication';

/** Maximum number of produce requests whose replication a leader traces at the same time. */
export const TRACED_REQUESTS_MAX = 32;

/** A batch that a traced produce request has appended on the leader. */
export interface TracedAppend {
  readonly batch: Omit<TracedBatch, 'parkedMs' | 'startMs'>;
  /** `Tracer.nowMs` after the append. */
  readonly appendedMs: number;
}

interface Entry extends TracedAppend {
  /** The followers that were sent the batch. A follower that fetches it again and again adds no more spans. */
  readonly sentTo: Set<number>;
}

const keyOf = ({ topicId, partition }: Pick<TracedBatch, 'topicId' | 'partition'>): string => `${topicId}:${partition}`;

/**
 * The batches of the traced produce requests that wait for replication. A batch is forgotten with the response to its
 * request, so a follower that catches up later adds nothing to the finished trace.
 */
export class TracedAppends {
  readonly #requests = new Set<readonly Entry[]>();

  /** Remembers the batches of one request, unless too many requests wait. Returns the function that forgets them. */
  add(appends: readonly TracedAppend[]): () => void {
    const entries = appends.map((append) => ({ ...append, sentTo: new Set<number>() }));
    if (entries.length > 0 && this.#requests.size < TRACED_REQUESTS_MAX) this.#requests.add(entries);
    return () => void this.#requests.delete(entries);
  }

  /** Returns one batch of each request that has batches in a follower's fetch response, and marks all those as sent. */
  takeSent(replicaId: number, results: readonly ReplicaFetchResult<Buffer | LazyBytes>[]): readonly TracedAppend[] {
    if (this.#requests.size === 0) return [];
    const records = new Map(results.map((result) => [keyOf(result), result.records]));
    return [...this.#requests].flatMap((entries) => {
      const sent = entries.filter(
        ({ batch, sentTo }) => !sentTo.has(replicaId) && holdsBatch(records.get(keyOf(batch)), batch.baseOffset),
      );
      for (const { sentTo } of sent) sentTo.add(replicaId);
      return sent.slice(0, 1);
    });
  }
}

function holdsBatch(records: Buffer | LazyBytes | undefined, baseOffset: number): boolean {
  // A large batch is not in memory, and tracing must not read the disk.
  if (!Buffer.isBuffer(records)) return false;
  try {
    for (const { header } of batchesOf(records))
      if (header.baseOffset >= baseOffset) return header.baseOffset === baseOffset;
  } catch (error) {
    // The follower rejects corrupt records. Tracing must not turn them into a failure of the leader.
    if (!(error instanceof MalformedInput)) throw error;
  }
  return false;
}
