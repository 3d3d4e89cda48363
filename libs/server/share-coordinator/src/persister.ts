import type {
  InitializeShareState,
  ReadShareState,
  SharePartitionId,
  PersistedShareState,
  WriteShareState,
} from '@milena/cluster-protocol';
import type { ErrorName, Result } from '@milena/model';

/**
 * Persists the delivery state of share partitions (KIP-932). Each call resolves once the state that it reflects is
 * committed.
 */
export interface Persister {
  /** Creates or resets the state of a share partition. Returns FENCED_STATE_EPOCH for an older state epoch. */
  initialize(request: InitializeShareState): Promise<ErrorName>;
  /**
   * Reads the state of a share partition. Errors: INVALID_REQUEST if it is not initialized, FENCED_LEADER_EPOCH for a
   * former leader.
   */
  read(request: ReadShareState): Promise<Result<PersistedShareState>>;
  /** Writes the state of a share partition for its leader. Errors: those of `read`, and FENCED_STATE_EPOCH. */
  write(request: WriteShareState): Promise<ErrorName>;
  delete(key: SharePartitionId): Promise<ErrorName>;
}
