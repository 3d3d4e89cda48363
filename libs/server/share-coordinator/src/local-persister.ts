import { unlessMalformed } from '@milena/bytes';
import type { SharePartitionId, PersistedShareState } from '@milena/cluster-protocol';
import { failure, success, type ErrorName, type Result } from '@milena/model';
import {
  deleteShareState,
  initializeShareState,
  readShareState,
  stateBatchesFromWire,
  stateBatchesToWire,
  writeShareState,
  type ShareState,
  type ShareStateDecision,
  type ShareStateContext,
  type ShareStatesImage,
} from '@milena/share-partitions';
import type { ActiveShareStates } from './active-share-states';
import type { Persister } from './persister';

type Decide<T> = (image: ShareStatesImage, moment: ShareStateContext) => ShareStateDecision<Result<T>>;

/** Serves share state requests from this broker's own share coordinators. */
export class LocalPersister implements Persister {
  constructor(private readonly coordinator: (key: SharePartitionId) => ActiveShareStates | ErrorName) {}

  async initialize({ key, ...request }: Parameters<Persister['initialize']>[0]): Promise<ErrorName> {
    return errorOf(
      await this.#decide(key, 'share state begins', (image, moment) =>
        initializeShareState(image, key, request, moment),
      ),
    );
  }

  async read({ key, leaderEpoch }: Parameters<Persister['read']>[0]): Promise<Result<PersistedShareState>> {
    const state = await this.#decide<ShareState>(key, 'share state is read', (image, moment) => {
      if (leaderEpoch >= 0) return readShareState(image, key, { leaderEpoch }, moment);
      const found = image.find(key);
      const missing = failure('INVALID_REQUEST', 'The share partition is not initialized.');
      return { records: [], response: found === undefined ? missing : success(found) };
    });
    return state.ok ? success({ ...state.value, batches: stateBatchesToWire(state.value.batches) }) : state;
  }

  async write({ key, batches, ...request }: Parameters<Persister['write']>[0]): Promise<ErrorName> {
    const parsed = unlessMalformed(() => stateBatchesFromWire(batches));
    if (parsed === undefined) return 'INVALID_REQUEST';
    const write = { ...request, batches: parsed };
    return errorOf(
      await this.#decide(key, 'share state changes', (image, moment) => writeShareState(image, key, write, moment)),
    );
  }

  async delete(key: SharePartitionId): Promise<ErrorName> {
    return errorOf(await this.#decide(key, 'share state ends', (image) => deleteShareState(image, key)));
  }

  async #decide<T>(key: SharePartitionId, operation: string, decide: Decide<T>): Promise<Result<T>> {
    const coordinator = this.coordinator(key);
    if (typeof coordinator === 'string')
      return failure(coordinator, 'This broker is not the active share coordinator for the share partition.');
    const decided = await coordinator.decide(operation, decide);
    return decided.ok ? decided.value : failure(toCoordinatorError(decided.error.code), decided.error.message);
  }
}

/** Maps a failed write to a retriable coordinator error. */
function toCoordinatorError(error: ErrorName): ErrorName {
  return error === 'NOT_COORDINATOR' || error === 'NOT_LEADER_OR_FOLLOWER'
    ? 'NOT_COORDINATOR'
    : 'COORDINATOR_NOT_AVAILABLE';
}

function errorOf(result: Result<unknown>): ErrorName {
  return result.ok ? 'NONE' : result.error.code;
}
