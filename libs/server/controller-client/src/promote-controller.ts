import { failure, success, type ErrorName, type Result } from '@milena/model';
import { sleep, type Platform } from '@milena/platform';
import { nextVoterStep, type QuorumObservation, type VoterGoal, type VoterStep } from './next-voter-step';
import type { QuorumAdmin, QuorumState } from './quorum-admin';

const POLL_MS = 250;
/** Timeout of one voter change. The leader rejects every other change meanwhile. */
const CHANGE_TIMEOUT_MS = 10_000;

/** The errors of an election, or of a concurrent change such as an auto-join. The next description shows the outcome. */
const RETRIABLE: ReadonlySet<ErrorName> = new Set([
  'LEADER_NOT_AVAILABLE',
  'NOT_LEADER_OR_FOLLOWER',
  'REQUEST_TIMED_OUT',
  'DUPLICATE_VOTER',
  'VOTER_NOT_FOUND',
]);

type VoterChange = Extract<VoterStep, { readonly type: 'add' | 'remove' }>;

export interface PromoteControllerOptions extends VoterGoal {
  readonly platform: Pick<Platform, 'clock' | 'timers'>;
  readonly admin: QuorumAdmin;
  /** No step begins after this time. */
  readonly timeoutMs: number;
  /** Called after each committed change, and after each poll that has to wait. */
  readonly onStep: (step: Exclude<VoterStep, { readonly type: 'done' }>) => void;
}

/**
 * Makes a controller a voter, optionally in place of another voter; `nextVoterStep` has the rules. Resolves to the
 * quorum with the committed voter set, and whether that set has changed. Fails at once if the first request finds no
 * leader, and with REQUEST_TIMED_OUT and the last obstacle after the timeout. The call can be repeated after a failure.
 */
export async function promoteController(
  options: PromoteControllerOptions,
): Promise<Result<{ readonly quorum: QuorumState; readonly isChanged: boolean }>> {
  const { platform, admin, timeoutMs, nodeId, onStep } = options;
  const deadlineMs = platform.clock.monotonicMs() + timeoutMs;
  const initial = await admin.describe();
  if (!initial.ok) return initial;
  const sawObserver = !initial.value.voters.some(({ replica }) => replica.id === nodeId);
  let observation: QuorumObservation = { first: initial.value, latest: initial.value, sawObserver };
  let obstacle = 'the quorum has not been observed yet';
  while (platform.clock.monotonicMs() < deadlineMs) {
    await sleep(platform.timers, POLL_MS);
    const described = await admin.describe();
    if (described.ok) observation = extend(observation, described.value);
    const step = described.ok ? nextVoterStep(options, observation) : waitIfRetriable(described);
    if (!step.ok) return step;
    const remainingMs = Math.ceil(deadlineMs - platform.clock.monotonicMs());
    const { value } = step;
    const outcome = value.type === 'add' || value.type === 'remove' ? await change(admin, value, remainingMs) : step;
    if (!outcome.ok) return outcome;
    const quorum = observation.latest;
    if (outcome.value.type === 'done')
      return success({ quorum, isChanged: votersText(quorum) !== votersText(initial.value) });
    onStep(outcome.value);
    obstacle = outcome.value.type === 'wait' ? outcome.value.reason : 'the result has not been verified yet';
  }
  return failure('REQUEST_TIMED_OUT', `timed out after ${timeoutMs} ms: ${obstacle}`);
}

/** Adds a description to an observation, which begins again with each new leader or voter set. */
function extend(observation: QuorumObservation, latest: QuorumState): QuorumObservation {
  const { first } = observation;
  const isSame = first.epoch === latest.epoch && votersText(first) === votersText(latest);
  return { ...observation, first: isSame ? first : latest, latest };
}

/** Sends a voter change. Resolves to the step if it is committed, and to a `wait` step if it may be tried again. */
async function change(admin: QuorumAdmin, step: VoterChange, remainingMs: number): Promise<Result<VoterStep>> {
  const { voter } = step;
  const timeoutMs = Math.max(POLL_MS, Math.min(remainingMs, CHANGE_TIMEOUT_MS));
  const changed = await admin.changeVoters(
    step.type === 'add'
      ? { type: 'addVoter', voter, endpoint: step.endpoint, timeoutMs, ackWhenCommitted: true }
      : { type: 'removeVoter', voter, ...(step.onlyIfInactive && { onlyIfInactive: true }) },
    timeoutMs,
  );
  return changed.ok ? success(step) : waitIfRetriable(changed);
}

function waitIfRetriable(failed: Extract<Result<unknown>, { readonly ok: false }>): Result<VoterStep> {
  return RETRIABLE.has(failed.error.code) ? success({ type: 'wait', reason: failed.error.message }) : failed;
}

function votersText({ voters }: QuorumState): string {
  return voters.map(({ replica }) => `${replica.id}:${replica.directoryId}`).join();
}
