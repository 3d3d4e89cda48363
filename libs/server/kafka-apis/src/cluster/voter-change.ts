import type { addVoterRpc, removeVoterRpc, Rpc } from '@milena/cluster-protocol';
import { errorCode, type ErrorName } from '@milena/model';
import type { NodeRequestContext } from '../api-handler';

type VoterChangeResponse = ReturnType<(typeof addVoterRpc | typeof removeVoterRpc)['decodeResponse']>;

/** Maximum time that a voter change request may wait for the quorum, in milliseconds. */
const QUORUM_WAIT_MAX_MS = 60_000;

/** The response to AddRaftVoter and RemoveRaftVoter. */
export interface VoterChangeApiResponse {
  readonly throttleTimeMs: 0;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/**
 * Sends a voter change to the Raft leader of the metadata log and converts the result to a Kafka response. If the
 * leader fails, the request is retried on the new leader; `alreadyMade` is the error that the new leader returns if the
 * first attempt succeeded.
 */
export async function changeVoters<Request, Response extends VoterChangeResponse>(
  { broker, trace }: Pick<NodeRequestContext, 'broker' | 'trace'>,
  rpc: Rpc<Request, Response>,
  request: Request,
  { timeoutMs, alreadyMade }: { readonly timeoutMs: number; readonly alreadyMade: ErrorName },
): Promise<VoterChangeApiResponse> {
  const response = await broker.quorum.send(rpc, request, {
    kind: 'change',
    timeoutMs: Math.min(timeoutMs, QUORUM_WAIT_MAX_MS),
    alreadyMade,
    ...(trace === undefined ? {} : { trace }),
  });
  if (!response.ok) return voterChangeError(response.error.code, response.error.message);
  const { error, message } = response.value;
  return { throttleTimeMs: 0, errorCode: errorCode(error), errorMessage: error === 'NONE' ? null : (message ?? null) };
}

export function voterChangeError(error: ErrorName, errorMessage: string): VoterChangeApiResponse {
  return { throttleTimeMs: 0, errorCode: errorCode(error), errorMessage };
}
