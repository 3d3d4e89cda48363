import type { SequentialModel } from './check-linearizable';

/** An operation on one topic name. `describe` changes nothing. */
export type TopicInput = 'create' | 'delete' | 'describe';

/** The result of a topic operation. Topic ids are unique, so each creation writes a distinct value. */
export type TopicOutput =
  | { readonly type: 'created'; readonly topicId: string }
  | { readonly type: 'exists' }
  /** `topicId` is undefined if the response does not identify the deleted topic. */
  | { readonly type: 'deleted'; readonly topicId: string | undefined }
  | { readonly type: 'described'; readonly topicId: string }
  | { readonly type: 'missing' };

/** The id of the topic with this name, `ABSENT`, or `UNTOLD` if it was created by a request whose response was lost. */
export type TopicState = string;

const ABSENT = '';
const UNKNOWN_ID = '?';

/**
 * Models a topic name as a register: a creation succeeds if the topic is absent, and a deletion or description returns
 * the id that the creation returned.
 */
export const topicModel: SequentialModel<TopicState, TopicInput, TopicOutput> = {
  initial: ABSENT,
  step(state, input, output) {
    if (output === undefined) {
      if (input === 'describe') return state;
      if (input === 'delete') return ABSENT;
      return state === ABSENT ? UNKNOWN_ID : state;
    }
    switch (output.type) {
      case 'created':
        return state === ABSENT ? output.topicId : undefined;
      case 'exists':
        return state === ABSENT ? undefined : state;
      case 'deleted':
        return isOf(state, output.topicId) ? ABSENT : undefined;
      case 'described':
        return isOf(state, output.topicId) ? output.topicId : undefined;
      case 'missing':
        return state === ABSENT ? ABSENT : undefined;
    }
  },
  key: (state) => state,
};

function isOf(state: TopicState, topicId: string | undefined): boolean {
  return state === topicId || state === UNKNOWN_ID || (topicId === undefined && state !== ABSENT);
}
