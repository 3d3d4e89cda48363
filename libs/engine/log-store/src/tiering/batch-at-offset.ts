import { MalformedInput } from '@milena/bytes';
import type { Offset } from '@milena/model';
import { DiskError, type Clock } from '@milena/platform';
import type { LogState } from '../state/log-state';
import type { ScannedBatch } from '../segments/batch-scan';
import type { LogSegment } from '../segments/log-segment';
import { peek, runSteps, type FileRead, type ReadSteps } from '../base/read-steps';

/** How long a search of the disk that has found no batch counts. Its segment may have grown since, or be readable again. */
const RETRY_MS = 1_000;

interface Search {
  readonly segment: LogSegment;
  readonly generation: number;
  readonly at: Offset;
  batch: ScannedBatch | undefined;
  /** The monotonic time at which the search ended. */
  endedMs: number;
}

/** Remembers the batch at the end of the remote log, which its callers need again and again, and cannot wait for. */
export class BatchAtOffset {
  #search: Search | undefined;
  #running: Promise<void> | undefined;

  constructor(private readonly log: Pick<LogState, 'reads' | 'options'>) {}

  /**
   * Returns what `LogSegment.find` does, and undefined for a segment that cannot be read. If that needs the disk, returns a
   * promise for when to call this again. It never rejects.
   */
  find(segment: LogSegment, at: Offset): ScannedBatch | undefined | Promise<void> {
    if (this.#running !== undefined) return this.#running;
    const { generation } = segment;
    const { clock } = this.log.options;
    const last = this.#search;
    const isSame = last?.segment === segment && last.generation === generation && last.at === at;
    if (isSame && (last.batch !== undefined || clock.monotonicMs() - last.endedMs < RETRY_MS)) return last.batch;
    const search: Search = { segment, generation, at, batch: undefined, endedMs: 0 };
    const running = runSteps(complete(search, clock), (read) => this.#read(read));
    if (running instanceof Promise || search.batch !== undefined) this.#search = search;
    if (!(running instanceof Promise)) return search.batch;
    return (this.#running = running.finally(() => (this.#running = undefined)));
  }

  #read(read: FileRead): number | Promise<number> {
    return peek(read) ?? this.log.reads.runInBackground(() => read.file.read(read.target, read.position));
  }
}

function* complete(search: Search, clock: Clock): ReadSteps<void> {
  try {
    search.batch = yield* search.segment.find(search.at);
  } catch (error) {
    if (!(error instanceof MalformedInput || error instanceof DiskError)) throw error;
  }
  search.endedMs = clock.monotonicMs();
}
