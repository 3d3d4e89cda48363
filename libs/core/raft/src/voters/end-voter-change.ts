import type { RaftContext } from '../raft-context';
import type { RefusedChange } from './refused-change';
import type { Leader, VoterChange } from '../roles/leader';

/** Sends the response to a voter change request. `refused` is the error, or undefined on success. */
export function answerVoterChange(
  context: RaftContext,
  { requestId, request }: Pick<VoterChange, 'requestId' | 'request'>,
  refused?: RefusedChange,
): void {
  const facts = context.facts(refused?.error ?? 'NONE');
  const message = refused === undefined ? {} : { message: refused.message };
  context.effects.answer(requestId, { ...facts, ...message, type: request.type });
}

/** Ends the voter change in progress, if any, and responds to its request. */
export function endVoterChange(context: RaftContext, leader: Leader, refused?: RefusedChange): void {
  const { change } = leader;
  leader.change = undefined;
  if (change !== undefined) answerVoterChange(context, change, refused);
}
