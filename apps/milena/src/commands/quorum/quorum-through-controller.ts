import { CommandFailure } from '@milena/cli-runtime';
import { controllerConnection, type ControllerOptions } from '@milena/cli-runtime/controller';
import { describeQuorumRpc } from '@milena/cluster-protocol';
import { createQuorumLeaderChannel, sendVoterChange, type QuorumLeaderChannel } from '@milena/controller-client';
import { errorInfo, type Result } from '@milena/model';
import type { RaftResponseBase } from '@milena/raft';
import { GRACE_MS, type QuorumAdmin } from './quorum-admin';

const DESCRIBE_TIMEOUT_MS = 3_000;

/** Manages the quorum over gRPC, directly on its leader. This needs no broker, but with TLS the operator role. */
export function quorumThroughController(options: ControllerOptions): QuorumAdmin {
  return {
    describe() {
      const call = { kind: 'lookup', timeoutMs: DESCRIBE_TIMEOUT_MS } as const;
      return callQuorumLeader(options, (quorum) => quorum.send(describeQuorumRpc, { type: 'describeQuorum' }, call));
    },
    async addVoter({ clusterId, voter, endpoint, timeoutMs }) {
      const request = { type: 'addVoter', clusterId, voter, endpoint, timeoutMs, ackWhenCommitted: true } as const;
      await callQuorumLeader(options, (quorum) =>
        sendVoterChange(quorum, request, { timeoutMs: timeoutMs + GRACE_MS }),
      );
    },
    async removeVoter(voter, timeoutMs) {
      const request = { type: 'removeVoter', voter } as const;
      await callQuorumLeader(options, (quorum) =>
        sendVoterChange(quorum, request, { timeoutMs: timeoutMs + GRACE_MS }),
      );
    },
  };
}

/** Sends a request to the quorum leader. Throws a CommandFailure if the request fails or the response has an error. */
async function callQuorumLeader<Response extends RaftResponseBase & { readonly message?: string }>(
  options: ControllerOptions,
  send: (quorum: QuorumLeaderChannel) => Promise<Result<Response>>,
): Promise<Response> {
  const quorum = createQuorumLeaderChannel(controllerConnection(options));
  try {
    const response = await send(quorum);
    if (!response.ok)
      throw new CommandFailure(
        isTimeoutError(response.error.code) ? 124 : 1,
        `${response.error.code}: ${response.error.message}`,
      );
    const { error, message } = response.value;
    if (error === 'NONE') return response.value;
    throw new CommandFailure(exitCodeOf(error), `${error}: ${message ?? errorInfo(error).text}`);
  } finally {
    quorum.close();
  }
}

function exitCodeOf(error: RaftResponseBase['error']): 1 | 3 | 124 {
  if (error === 'VOTER_NOT_FOUND') return 3;
  return isTimeoutError(error) ? 124 : 1;
}

function isTimeoutError(error: string): boolean {
  return error === 'REQUEST_TIMED_OUT';
}
