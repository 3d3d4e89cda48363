import {
  claimStorageIdRpc,
  commitRemoteLogsRpc,
  removeRemoteTombstoneRpc,
  updateRemoteStorageRpc,
  type Rpc,
} from '@milena/cluster-protocol';
import {
  REMOTE_LOG_COMMITS_MAX,
  type CommitRemoteLogsRequest,
  type RemoteLogCommit,
  type RemoteStorageChange,
} from '@milena/controller';
import type { RemoteStorageState } from '@milena/metadata';
import { failure, type Result, type Uuid } from '@milena/model';
import type { ControllerCalls } from './active-controller-channel';
import { callController } from './call-controller';

const CALL_TIMEOUT_MS = 10_000;

type Sender = Omit<CommitRemoteLogsRequest, 'commits'>;

export interface RemoteLogClientOptions {
  readonly channel: ControllerCalls;
  readonly nodeId: number;
  readonly principal: string;
  /** The broker's current epoch; negative until it has registered. */
  readonly brokerEpoch: () => number;
}

/**
 * A broker's requests to the active controller about tiered storage. No method retries, and each may be called again
 * with the same arguments. A request that failed may have taken effect all the same: only the metadata image shows it.
 */
export class RemoteLogClient {
  readonly #waiting: { readonly commit: RemoteLogCommit; readonly resolve: (result: Result<null>) => void }[] = [];
  #isSending = false;

  constructor(private readonly options: RemoteLogClientOptions) {}

  /**
   * Commits the next state of a remote log; see `commitRemoteLogs` for the errors. One request is in flight at a time,
   * and the commits that arrive meanwhile share the next one. The caller bounds their number.
   */
  commit(commit: RemoteLogCommit): Promise<Result<null>> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ commit, resolve });
      if (!this.#isSending) this.#sendCommits().catch(reject);
    });
  }

  /** Sets the cluster's storage id unless it has one, and returns the id that holds. */
  claimStorageId(proposed: Uuid): Promise<Result<Uuid>> {
    return this.#call(claimStorageIdRpc, (sender) => ({ ...sender, storageId: proposed }));
  }

  /** Changes the cluster's claim to its object store, and returns the claim that holds. An empty change only reads it. */
  updateStorage(change: Partial<RemoteStorageChange>): Promise<Result<RemoteStorageState>> {
    const unchanged = {
      heartbeat: '',
      replacedHeartbeat: '',
      generation: 0,
      resumesRetention: false,
      beginsPoint: false,
      repeatedPoint: 0,
      completedPoint: 0,
      pointTimeMs: 0,
    };
    return this.#call(updateRemoteStorageRpc, (sender) => ({ ...sender, ...unchanged, ...change }));
  }

  /** Removes the tombstone of a deleted topic whose objects have been deleted. */
  removeTombstone(topicId: Uuid): Promise<Result<null>> {
    return this.#call(removeRemoteTombstoneRpc, (sender) => ({ ...sender, topicId }));
  }

  async #sendCommits(): Promise<void> {
    this.#isSending = true;
    while (this.#waiting.length > 0) {
      const batch = this.#waiting.splice(0, REMOTE_LOG_COMMITS_MAX);
      const commits = batch.map(({ commit }) => commit);
      const response = await this.#call(commitRemoteLogsRpc, (sender) => ({ ...sender, commits }));
      for (const [index, { resolve }] of batch.entries()) {
        const result = response.ok ? response.value[index] : response;
        resolve(result ?? failure('UNKNOWN_SERVER_ERROR', 'the active controller returned no result for the commit'));
      }
    }
    this.#isSending = false;
  }

  async #call<Request, Value>(
    rpc: Rpc<Request, Result<Value>>,
    requestOf: (sender: Sender) => NoInfer<Request>,
  ): Promise<Result<Value>> {
    const { channel, nodeId, principal } = this.options;
    const brokerEpoch = this.options.brokerEpoch();
    if (brokerEpoch < 0) return failure('BROKER_ID_NOT_REGISTERED', 'the broker has not registered yet');
    const request = requestOf({ principal, brokerId: nodeId, brokerEpoch });
    const response = await callController(channel, rpc, request, CALL_TIMEOUT_MS);
    return response.ok ? response.value : response;
  }
}
