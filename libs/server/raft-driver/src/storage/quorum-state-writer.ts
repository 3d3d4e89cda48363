import { NO_NODE } from '@milena/model';
import type { Disk } from '@milena/platform';
import type { QuorumState } from '@milena/raft';
import { createGroupFlush, type GroupFlush } from '../group-flush';
import type { RaftDriverOptions } from '../raft-driver-options';
import { writeQuorumState, type QuorumStateFormat } from './quorum-state-file';

export interface QuorumStateWriterOptions extends Pick<RaftDriverOptions, 'role' | 'onFatal'> {
  readonly disk: Disk;
  /** The metadata log's directory. */
  readonly dir: string;
}

/**
 * Writes quorum-state. An observer does so in the background, so that it follows a new leader while its disk is frozen.
 * It has no vote to forget, and a startup takes the epoch from the log if the file is older.
 */
export class QuorumStateWriter {
  readonly #background: GroupFlush<() => Promise<void>>;

  constructor(private readonly options: QuorumStateWriterOptions) {
    this.#background = createGroupFlush({ flush: (write) => write(), onFlushed() {}, onFatal: options.onFatal });
  }

  /** Resolves when the node may act on `state`. Rejects with DiskError. */
  async persist(state: QuorumState, format: QuorumStateFormat): Promise<void> {
    const { disk, dir, role } = this.options;
    const write = (): Promise<void> => writeQuorumState(disk, dir, state, format);
    if (role === 'voter') return write();
    this.#background.request(write);
    if (state.votedId !== NO_NODE) await this.idle();
  }

  /** Resolves when no background write is in progress. */
  idle(): Promise<void> {
    return this.#background.idle();
  }
}
