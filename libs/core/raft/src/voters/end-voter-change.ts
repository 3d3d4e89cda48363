import type { RaftContext } from '../raft-context';
import type { VoterChangeError } from './voter-change-error';
import type { Leader, VoterChange } from '../roles/leader';

/** Sends the response to a voter change request. `rejected` is the error, or undefined on success. */
export function respondToVoterChange(
  context: RaftContext,
  { requestId, request }: Pick<VoterChange, 'requestId' | 'request'>,
  rejected?: VoterChangeError,
): void {
  const facts = context.responseBase(rejected?.error ?? 'NONE');
  const message = rejected === undefined ? {} : { message: rejected.message };
  context.effects.respond(requestId, { ...facts, ...message, type: request.type });
}

/** Ends the voter change in progress, if any, and responds to its request. */
export function endVoterChange(context: RaftContext, leader: Leader, rejected?: VoterChangeError): void {
  const { change } = leader;
  leader.change = undefined;
  if (change !== undefined) respondToVoterChange(context, change, rejected);
}
