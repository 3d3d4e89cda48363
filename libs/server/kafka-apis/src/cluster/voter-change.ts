import type { addVoterRpc, removeVoterRpc, Rpc } from '@milena/cluster-protocol';
import { errorCode, type ErrorName } from '@milena/model';
import type { NodeRequestContext } from '../api-handler';

type VoterChangeResponse = ReturnType<(typeof addVoterRpc | typeof removeVoterRpc)['decodeResponse']>;

/** Longest time one request may keep its connection waiting for the quorum, milliseconds. */
const QUORUM_WAIT_MAX_MS = 60_000;

/** What AddRaftVoter and RemoveRaftVoter answer. */
export interface VoterChangeAnswer {
  readonly throttleTimeMs: 0;
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/**
 * Has the leader of the metadata log change the voter set, and says what became of it in Kafka's terms. A leader that dies
 * over it is followed by another that is asked again: `alreadyMade` is what that one says if the change stands.
 */
export async function changeVoters<Request, Response extends VoterChangeResponse>(
  { broker, trace }: Pick<NodeRequestContext, 'broker' | 'trace'>,
  rpc: Rpc<Request, Response>,
  request: Request,
  { timeoutMs, alreadyMade }: { readonly timeoutMs: number; readonly alreadyMade: ErrorName },
): Promise<VoterChangeAnswer> {
  const answer = await broker.quorum.ask(rpc, request, {
    kind: 'change',
    timeoutMs: Math.min(timeoutMs, QUORUM_WAIT_MAX_MS),
    alreadyMade,
    ...(trace === undefined ? {} : { trace }),
  });
  if (!answer.ok) return voterChangeRefused(answer.error.code, answer.error.message);
  const { error, message } = answer.value;
  return { throttleTimeMs: 0, errorCode: errorCode(error), errorMessage: error === 'NONE' ? null : (message ?? null) };
}

/** A refusal with its reason. */
export function voterChangeRefused(error: ErrorName, errorMessage: string): VoterChangeAnswer {
  return { throttleTimeMs: 0, errorCode: errorCode(error), errorMessage };
}
