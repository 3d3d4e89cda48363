import { sendVoterChange } from '@milena/controller-client';
import { errorCode, type ErrorName } from '@milena/model';
import type { NodeRequestContext } from '../api-handler';

/** Maximum time that a voter change request may wait for the quorum, in milliseconds. */
const QUORUM_WAIT_MAX_MS = 60_000;

/** The response to AddRaftVoter and RemoveRaftVoter. */
export interface VoterChangeApiResponse {
  readonly throttleTimeMs: 0;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** Sends a voter change to the Raft leader of the metadata log and converts the result to a Kafka response. */
export async function changeVoters(
  { broker, trace }: Pick<NodeRequestContext, 'broker' | 'trace'>,
  request: Parameters<typeof sendVoterChange>[1],
  timeoutMs: number,
): Promise<VoterChangeApiResponse> {
  const response = await sendVoterChange(broker.quorum, request, {
    timeoutMs: Math.min(timeoutMs, QUORUM_WAIT_MAX_MS),
    ...(trace === undefined ? {} : { trace }),
  });
  if (!response.ok) return voterChangeError(response.error.code, response.error.message);
  const { error, message } = response.value;
  return { throttleTimeMs: 0, errorCode: errorCode(error), errorMessage: error === 'NONE' ? null : (message ?? null) };
}

export function voterChangeError(error: ErrorName, errorMessage: string): VoterChangeApiResponse {
  return { throttleTimeMs: 0, errorCode: errorCode(error), errorMessage };
}
