import { crc32c } from '@milena/bytes';
import {
  awaitSteps,
  readTextFile,
  replaceFile,
  unlessStale,
  type PartitionLog,
  type ReadSteps,
} from '@milena/log-store';
import { ZERO_OFFSET } from '@milena/model';
import type { Disk, Logger } from '@milena/platform';
import type { FetchResponse } from '@milena/raft';
import { readBatchHeader } from '@milena/record-batch';
import type { MetadataRaftLog } from './metadata-raft-log';

/** Name of the file, next to the metadata log's segments, that stores the log id after the first batch is deleted. */
const LOG_ID_FILE = 'log-id';

export interface LogIdOptions {
  readonly disk: Disk;
  readonly logger: Logger;
  readonly log: Pick<PartitionLog, 'dir' | 'logStartOffset' | 'logEndOffset' | 'unusable'>;
  readonly records: MetadataRaftLog['records'];
  /** Called when a read fails. */
  onFatal(error: unknown): void;
}

/**
 * The id of a metadata log: the timestamp of its first batch. It distinguishes two quorums that were formatted with the
 * same cluster id, whose offsets and epochs look alike (decision 72). No node chooses the id, so all copies of one log
 * agree on it. A node that does not know the id checks nothing.
 */
export class LogId {
  #committed: number | undefined;
  /** The timestamp of the log's first batch, which may be uncommitted. */
  #first: number | undefined;
  #isReading = false;
  #written: Promise<void> = Promise.resolve();

  constructor(private readonly options: LogIdOptions) {
    this.#committed = readLogId(options.disk, options.log.dir);
  }

  /** The id, once the first batch is known to be committed. */
  get value(): number | undefined {
    return this.#committed;
  }

  /** Call at startup and after each change of the log. The first batch is then in memory, unless it came with many others. */
  logChanged(): void {
    const { log, onFatal } = this.options;
    if (this.#committed !== undefined) return;
    if (log.logStartOffset > 0 || log.logEndOffset === 0) this.#first = undefined;
    else if (this.#first === undefined && !this.#isReading) awaitSteps(this.#readFirst()).catch(onFatal);
  }

  *#readFirst(): ReadSteps<void> {
    const { log, records } = this.options;
    const isGone = (): boolean => log.logEndOffset === 0 || log.unusable !== undefined;
    this.#isReading = true;
    const first = yield* unlessStale(isGone, records(ZERO_OFFSET, 1));
    this.#isReading = false;
    this.#first = first && readBatchHeader(first).maxTimestamp;
  }

  /** Adds the id to a response. A new quorum reports it before its first commit, when it already serves fetches. */
  addTo(response: FetchResponse): FetchResponse {
    const logId = this.#committed ?? this.#first;
    return logId === undefined ? response : { ...response, logId };
  }

  /** Whether the response comes from a node with another log. */
  isForeign({ logId }: FetchResponse): boolean {
    return logId !== undefined && this.#committed !== undefined && logId !== this.#committed;
  }

  /** Learns the id from the leader, because a replica that starts with a snapshot never sees the first batch. */
  fetched({ logId, highWatermark = ZERO_OFFSET }: FetchResponse): void {
    if (highWatermark > 0) this.#remember(logId);
  }

  /** Call when the high watermark is above 0. */
  firstBatchCommitted(): void {
    this.#remember(this.#first);
  }

  /** Resolves when no write is in progress. */
  idle(): Promise<void> {
    return this.#written;
  }

  #remember(id: number | undefined): void {
    if (id === undefined || this.#committed !== undefined) return;
    const { disk, log, logger } = this.options;
    this.#committed = id;
    this.#written = writeLogId(disk, log.dir, id).catch((error: unknown) =>
      logger.warn('failed to write the id of the metadata log; the next start learns it again', { error }),
    );
  }
}

/** Reads the stored id of the metadata log in `dir`; undefined if there is none. */
export function readLogId(disk: Disk, dir: string): number | undefined {
  const text = readTextFile(disk, `${dir}/${LOG_ID_FILE}`) ?? '';
  const id = Number.parseInt(text, 10);
  // A corrupt file must not make this node reject its own quorum.
  return text === fileContent(id) ? id : undefined;
}

/** Durably stores the id of the metadata log in `dir`. Rejects with DiskError. */
export function writeLogId(disk: Disk, dir: string, id: number): Promise<void> {
  return replaceFile(disk, `${dir}/${LOG_ID_FILE}`, fileContent(id));
}

function fileContent(id: number): string {
  return `${id} ${crc32c(Buffer.from(`${id}`))}\n`;
}
