import type {
  InitializeShareState,
  ReadShareState,
  SharedPartition,
  SharedState,
  WriteShareState,
} from '@milena/cluster-protocol';
import type { CoordinatorLocation } from '@milena/coordinator-runtime';
import type { ErrorName, Result } from '@milena/model';

/** Keeps what becomes of the records that groups share (KIP-932). Answers once everything it tells is committed. */
export interface ShareStateKeeper {
  /** A group begins to share a partition, or begins anew. FENCED_STATE_EPOCH when it has done so since. */
  initialize(request: InitializeShareState): Promise<ErrorName>;
  /** What is kept. INVALID_REQUEST when the group does not share the partition, FENCED_LEADER_EPOCH for a former leader. */
  read(request: ReadShareState): Promise<Result<SharedState>>;
  /** Keeps what the partition's leader has to keep; the same errors, and FENCED_STATE_EPOCH. */
  write(request: WriteShareState): Promise<ErrorName>;
  delete(key: SharedPartition): Promise<ErrorName>;
}

/** The states of share groups as a broker reaches them. */
export interface ShareStates {
  /** Who keeps the state of a key, `GROUP:TOPIC-ID:PARTITION`; creates `__share_group_state` when it does not exist yet. */
  locate(key: string): Promise<Result<CoordinatorLocation>>;
  /** This broker's part: NOT_COORDINATOR for what others keep. */
  readonly here: ShareStateKeeper;
  /** Wherever it is kept; goes on asking for a while when that moves. */
  readonly anywhere: ShareStateKeeper;
}
