import type { MirrorLinkState, MirrorTopicState } from '@milena/metadata';

/** What an administrator can request for mirror topics, or for a link with all its topics. */
type MirrorAction = 'pause' | 'resume' | 'promote' | 'failover';

const READ_ONLY = { pause: 'paused', promote: 'promoting', failover: 'failed-over' } as const;

/**
 * The state after each action that a state allows. Brokers cause the other two transitions: from `promoting` to
 * `promoted`, and from any read-only state to `failed`.
 */
const TOPIC_TRANSITIONS: Readonly<Record<MirrorTopicState, Partial<Record<MirrorAction, MirrorTopicState>>>> = {
  mirroring: { ...READ_ONLY, resume: 'mirroring' },
  paused: { ...READ_ONLY, resume: 'mirroring' },
  promoting: { ...READ_ONLY, resume: 'mirroring' },
  failed: { resume: 'mirroring', failover: 'failed-over' },
  promoted: { promote: 'promoted' },
  'failed-over': { failover: 'failed-over' },
};

const LINK_TRANSITIONS: Readonly<Record<MirrorLinkState, Partial<Record<MirrorAction, MirrorLinkState>>>> = {
  active: { ...READ_ONLY, resume: 'active' },
  paused: { ...READ_ONLY, resume: 'active' },
  promoting: { ...READ_ONLY, resume: 'active' },
  promoted: { promote: 'promoted' },
  'failed-over': { failover: 'failed-over' },
};

/** The state of a mirror topic after an action; undefined if its state does not allow the action. */
export function nextTopicState(state: MirrorTopicState, action: MirrorAction): MirrorTopicState | undefined {
  return TOPIC_TRANSITIONS[state][action];
}

/** The state of a link after an action; undefined if its state does not allow the action. */
export function nextLinkState(state: MirrorLinkState, action: MirrorAction): MirrorLinkState | undefined {
  return LINK_TRANSITIONS[state][action];
}
