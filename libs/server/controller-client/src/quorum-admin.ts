import { describeQuorumRpc } from '@milena/cluster-protocol';
import { errorInfo, failure, success, type Result } from '@milena/model';
import type { TraceContext } from '@milena/platform';
import type { AddVoterRequest, RaftResponseBase, RemoveVoterRequest, ReplicaProgress } from '@milena/raft';
import type { QuorumLeaderChannel } from './quorum-leader-channel';
import { sendVoterChange } from './send-voter-change';

const DESCRIBE_TIMEOUT_MS = 5_000;
/** Allowance for the network round trip, added to the timeout that the leader enforces. */
const GRACE_MS = 2_000;

/** The replication progress of a voter or observer. Offsets and timestamps are -1 if they are unknown. */
export interface ReplicaState extends Pick<ReplicaProgress, 'replica' | 'endpoint' | 'softwareVersion'> {
  readonly logEndOffset: number;
  readonly lastFetchTimestamp: number;
  readonly lastCaughtUpTimestamp: number;
}

/** The state of the quorum as reported by its leader. */
export interface QuorumState {
  readonly clusterId: string;
  readonly leaderId: number;
  readonly epoch: number;
  readonly highWatermark?: number;
  readonly voters: readonly ReplicaState[];
  readonly observers: readonly ReplicaState[];
}

/** The requests with which an operator manages the quorum. An error code in the leader's response is a failure. */
export interface QuorumAdmin {
  describe(): Promise<Result<QuorumState>>;
  /** Resolves when the new voter set is committed. */
  changeVoters(request: AddVoterRequest | RemoveVoterRequest, timeoutMs: number): Promise<Result<unknown>>;
}

/** Creates a QuorumAdmin that calls the quorum leader over gRPC, as part of `trace` if one is given. */
export function createQuorumAdmin(quorum: Pick<QuorumLeaderChannel, 'send'>, trace?: TraceContext): QuorumAdmin {
  const origin = trace === undefined ? {} : { trace };
  return {
    async describe() {
      const call = { kind: 'lookup', timeoutMs: DESCRIBE_TIMEOUT_MS, ...origin } as const;
      return withoutErrorCode(await quorum.send(describeQuorumRpc, { type: 'describeQuorum' }, call));
    },
    changeVoters: async (request, timeoutMs) =>
      withoutErrorCode(await sendVoterChange(quorum, request, { timeoutMs: timeoutMs + GRACE_MS, ...origin })),
  };
}

function withoutErrorCode<Response extends RaftResponseBase & { readonly message?: string }>(
  response: Result<Response>,
): Result<Response> {
  if (!response.ok) return response;
  const { error, message } = response.value;
  return error === 'NONE' ? success(response.value) : failure(error, message ?? errorInfo(error).text);
}
