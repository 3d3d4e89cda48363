import { isMap } from 'immutable';
import {
  PART_NAMES,
  type ImageContents,
  type ImageParts,
  type OpenTransaction,
  type Provenance,
} from './metadata-image';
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

/** Has every field of an image. V8 turns an object that gains them one by one into a hash table, which is slow to copy. */
const CONTENTS_SHAPE = Object.fromEntries(
  [...PART_NAMES, 'provenance', 'openTransaction'].map((name) => [name, undefined]),
);

/** The contents of the image that a draft has built. */
export function finishDraft(
  draft: ImageDraft,
  provenance: Provenance,
  openTransaction: OpenTransaction | undefined,
): ImageContents {
  const contents: Record<string, unknown> = { ...CONTENTS_SHAPE };
  contents['provenance'] = provenance;
  contents['openTransaction'] = openTransaction;
  contents['topics'] = draft.topics.apply();
  contents['znodes'] = draft.znodes.apply();
  for (const name of VALUE_PARTS) {
    const part = draft[name];
    contents[name] = isMap(part) ? part.asImmutable() : part;
  }
  return contents as unknown as ImageContents;
}
