import type { MessageInitShape } from '@bufbuild/protobuf';
import { describeQuorumRpc } from '@milena/cluster-protocol';
import { sendVoterChange } from '@milena/controller-client';
import { errorInfo, failure, success, type Result } from '@milena/model';
import { QuorumService, type QuorumReplicaSchema } from '@milena/proto/admin/quorum';
import type { DescribeQuorumResponse, ReplicaProgress, VoterChangeResponse } from '@milena/raft';
import { adminMethods, type AdminCall, type AdminMethod } from '../admin-method';
import type { GatewayContext } from '../gateway-context';
import { requestedMs } from '../requests/timestamp-field';
import { timestampMessage } from '../timestamp';

const DESCRIBE_TIMEOUT_MS = 5_000;
const CHANGE_TIMEOUT_MS = { default: 30_000, max: 60_000 };
/** Allowance for the network round trip, added to the request timeout that the leader enforces. */
const GRACE_MS = 2_000;

/** The handlers of QuorumService, which describes the quorum as its leader sees it and adds and removes voters. */
export function quorumService(context: GatewayContext): readonly AdminMethod[] {
  return adminMethods(QuorumService, {
    async getQuorum(_request, call) {
      const described = await context.quorum.send(
        describeQuorumRpc,
        { type: 'describeQuorum' },
        { kind: 'lookup', ...leaderCall(DESCRIBE_TIMEOUT_MS, call) },
      );
      return described.ok ? success({ quorum: quorumMessage(described.value) }) : described;
    },
    async addVoter({ nodeId = 0, directoryId, host, port, timeout }, call) {
      const wanted = timeout === undefined ? 0 : requestedMs(timeout);
      const timeoutMs = Math.min(wanted === 0 ? CHANGE_TIMEOUT_MS.default : wanted, CHANGE_TIMEOUT_MS.max);
      const request = {
        type: 'addVoter',
        voter: { id: nodeId, directoryId },
        endpoint: { host, port },
        timeoutMs,
        ackWhenCommitted: true,
      } as const;
      return changed(await sendVoterChange(context.quorum, request, leaderCall(timeoutMs + GRACE_MS, call)));
    },
    async removeVoter({ nodeId = 0, directoryId }, call) {
      const request = { type: 'removeVoter', voter: { id: nodeId, directoryId } } as const;
      const limits = leaderCall(CHANGE_TIMEOUT_MS.default, call);
      return changed(await sendVoterChange(context.quorum, request, limits));
    },
  });
}

function leaderCall(timeoutMs: number, { trace }: AdminCall) {
  return { timeoutMs, ...(trace === undefined ? {} : { trace }) };
}

function changed(response: Result<VoterChangeResponse>): Result<Record<string, never>> {
  if (!response.ok) return response;
  const { error, message } = response.value;
  return error === 'NONE' ? success({}) : failure(error, message ?? errorInfo(error).text);
}

function quorumMessage({ leaderId, epoch, highWatermark, voters, observers }: DescribeQuorumResponse) {
  const logEnd = voters.find(({ replica }) => replica.id === leaderId)?.logEndOffset ?? -1;
  return {
    leaderId,
    leaderEpoch: epoch,
    ...(highWatermark === undefined ? {} : { highWatermark: BigInt(highWatermark) }),
    voters: voters.map((progress) => replicaMessage(progress, logEnd)),
    observers: observers.map((progress) => replicaMessage(progress, logEnd)),
  };
}

function replicaMessage(progress: ReplicaProgress, logEnd: number): MessageInitShape<typeof QuorumReplicaSchema> {
  const { replica, logEndOffset, lastFetchTimestamp, lastCaughtUpTimestamp } = progress;
  return {
    nodeId: replica.id,
    directoryId: replica.directoryId ?? '',
    version: progress.softwareVersion ?? '',
    ...(logEndOffset < 0 ? {} : { logEndOffset: BigInt(logEndOffset) }),
    ...(logEndOffset < 0 || logEnd < 0 ? {} : { lag: BigInt(Math.max(0, logEnd - logEndOffset)) }),
    ...(lastFetchTimestamp < 0 ? {} : { lastFetchTime: timestampMessage(lastFetchTimestamp) }),
    ...(lastCaughtUpTimestamp < 0 ? {} : { lastCaughtUpTime: timestampMessage(lastCaughtUpTimestamp) }),
  };
}
