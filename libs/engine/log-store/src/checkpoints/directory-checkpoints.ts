import { MalformedInput } from '@milena/bytes';
import type { Offset } from '@milena/model';
import type { Disk, Logger } from '@milena/platform';
import { formatOffsetCheckpoint, parseOffsetCheckpoint, type CheckpointedOffset } from './offset-checkpoint';
import { readTextFile, replaceFile } from './small-file';

/** The offset checkpoints of a log directory. */
export type CheckpointKind = 'recovery-point' | 'log-start' | 'replication' | 'cleaner';

const KINDS: readonly CheckpointKind[] = ['recovery-point', 'log-start', 'replication', 'cleaner'];

/** Reads and writes the offset checkpoint files of a log directory. Writes to the same file are serialized. */
export class DirectoryCheckpoints {
  readonly #tails = new Map<CheckpointKind, Promise<void>>();
  /**
   * Last persisted text of replication-offset-checkpoint. That file is due every few seconds, even on an idle broker,
   * so unchanged text is not written again.
   */
  #replicationText: string | undefined;

  constructor(
    private readonly disk: Disk,
    private readonly dir: string,
    private readonly logger: Logger,
  ) {}

  /**
   * Returns the checkpointed offsets by `topic-partition`. A missing or corrupt file counts as empty: every offset is
   * then 0.
   */
  read(kind: CheckpointKind): ReadonlyMap<string, Offset> {
    try {
      // Apache Kafka creates its checkpoint files empty, and leaves them so until it has an offset to write.
      const text = readTextFile(this.disk, this.#path(kind)) ?? '';
      return text === '' ? new Map() : parseOffsetCheckpoint(text);
    } catch (error) {
      if (!(error instanceof MalformedInput)) throw error;
      this.logger.warn('ignored unreadable checkpoint file; using offset 0 for its partitions', {
        path: this.#path(kind),
        reason: error.message,
      });
      return new Map();
    }
  }

  /** Replaces a checkpoint file durably. `entries` is called after earlier writes to that file have finished. */
  write(kind: CheckpointKind, entries: () => readonly CheckpointedOffset[]): Promise<void> {
    const previous = this.#tails.get(kind) ?? Promise.resolve();
    const replace = (): Promise<void> => this.#replace(kind, formatOffsetCheckpoint(entries()));
    const written = previous.then(replace, replace);
    this.#tails.set(kind, written);
    return written;
  }

  async #replace(kind: CheckpointKind, text: string): Promise<void> {
    if (kind !== 'replication') return replaceFile(this.disk, this.#path(kind), text);
    if (text === this.#replicationText) return;
    this.#replicationText = undefined;
    await replaceFile(this.disk, this.#path(kind), text);
    this.#replicationText = text;
  }

  /** Resolves when all checkpoint writes in progress have finished, successfully or not. */
  async settled(): Promise<void> {
    for (const kind of KINDS) await this.#tails.get(kind)?.catch(() => undefined);
  }

  #path(kind: CheckpointKind): string {
    return `${this.dir}/${kind}-offset-checkpoint`;
  }
}
