import { isMap } from 'immutable';
import { PART_NAMES, type ImageParts } from './metadata-image';
import type { ClientDraft } from './records/client-record-types';
import type { NodeDraft } from './records/node-record-types';
import type { TopicDraft } from './records/topic-record-types';
import type { ZnodeDraft } from './records/znode-record-types';
import { TopicsDelta } from './topics-delta';
import { ZnodesDelta } from './znodes/znodes-delta';

/** The parts of an image that a replay replaces with a new value. Topics and znodes have builders of their own. */
export type ValuePart = Exclude<keyof ImageParts, 'topics' | 'znodes'>;

export const VALUE_PARTS: readonly ValuePart[] = PART_NAMES.filter((name) => name !== 'topics' && name !== 'znodes');

/**
 * The next image while records are replayed, with the lists of what they changed. A part that no record changes stays
 * the same object, on which caches rely. A replay may replace a large map with its `asMutable()` copy, which is faster.
 */
export type ImageDraft = Pick<ImageParts, ValuePart> & NodeDraft & TopicDraft & ClientDraft & ZnodeDraft;

/** Starts a draft. With `tracks: false`, it does not list the changes of topics. */
export function createDraft(parts: ImageParts, options: { readonly tracks: boolean }): ImageDraft {
  return {
    ...parts,
    topics: new TopicsDelta(parts.topics, options),
    znodes: new ZnodesDelta(parts.znodes),
    changedBrokers: new Set(),
    changedControllers: new Set(),
    changedConfigs: new Map(),
    changedRemoteLogs: new Map(),
    changedMirrorTopics: new Set(),
    clientRecords: [],
  };
}

/** The parts of the image that a draft has built. */
export function finishDraft(draft: ImageDraft): ImageParts {
  const parts: Record<string, unknown> = { topics: draft.topics.apply(), znodes: draft.znodes.apply() };
  for (const name of VALUE_PARTS) {
    const part = draft[name];
    parts[name] = isMap(part) ? part.asImmutable() : part;
  }
  return parts as unknown as ImageParts;
}
