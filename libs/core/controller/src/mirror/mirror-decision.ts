import type { MetadataImage, MetadataRecord, MirrorLink } from '@milena/metadata';
import { failure, NO_OFFSET, success, type Result, type Uuid } from '@milena/model';
import type { Decision } from '../decision';
import {
  MIRROR_REPORTS_MAX,
  type LinkCoordinatorRequest,
  type MirrorBatchResponse,
  type MirrorResponse,
} from './mirror-requests';

/** The records of a change, or the reason why it is rejected. */
export type Outcome = Result<readonly MetadataRecord[]>;

const MESSAGE_CHARACTERS_MAX = 500;

/** The decision that appends `records` and responds with `result`. */
export function mirrorDecision<Value>(
  records: readonly MetadataRecord[],
  result: Result<Value>,
): Decision<MirrorResponse<Value>> {
  return { records, respond: (appended) => ({ result, metadataOffset: appended?.lastOffset ?? NO_OFFSET }) };
}

/** The decision of a request that succeeds or fails as a unit. */
export function singleDecision(outcome: Outcome, validateOnly: boolean): Decision<MirrorResponse> {
  return outcome.ok ? mirrorDecision(validateOnly ? [] : outcome.value, success(null)) : mirrorDecision([], outcome);
}

/** The decision of a request whose items fail independently. An item with the key of an earlier one fails. */
export function batchDecision<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => string,
  decideItem: (item: Item) => Outcome,
): Decision<MirrorBatchResponse> {
  if (items.length > MIRROR_REPORTS_MAX)
    return mirrorDecision([], failure('INVALID_REQUEST', `more than ${MIRROR_REPORTS_MAX} items in one request`));
  const seen = new Set<string>();
  const outcomes = items.map((item) => {
    const key = keyOf(item);
    if (seen.has(key)) return failure('INVALID_REQUEST', `duplicate ${key} in the request`);
    seen.add(key);
    return decideItem(item);
  });
  return mirrorDecision(
    outcomes.flatMap((outcome) => (outcome.ok ? outcome.value : [])),
    success(outcomes.map((outcome) => (outcome.ok ? success(null) : outcome))),
  );
}

/** Looks up a link. Fails with RESOURCE_NOT_FOUND, or with INVALID_UPDATE_VERSION if its version is not `version`. */
export function findLink(image: MetadataImage, linkId: Uuid, version?: number): Result<MirrorLink> {
  const link = image.mirrorLink(linkId);
  if (link === undefined) return failure('RESOURCE_NOT_FOUND', `there is no mirror link with id ${linkId}`);
  if (version === undefined || version === link.version) return success(link);
  return failure('INVALID_UPDATE_VERSION', `mirror link '${link.name}' has changed meanwhile; try again`);
}

/** Like `findLink`, but also fails with INVALID_UPDATE_VERSION unless the link is active or promoting. */
export function findSyncedLink(image: MetadataImage, request: LinkCoordinatorRequest): Result<MirrorLink> {
  const link = findLink(image, request.linkId, request.linkVersion);
  if (!link.ok || link.value.state === 'active' || link.value.state === 'promoting') return link;
  return failure('INVALID_UPDATE_VERSION', `mirror link '${link.value.name}' is ${link.value.state}`);
}

/** The name of a topic for a message; its id if it does not exist. */
export function topicLabel(image: MetadataImage, topicId: Uuid): string {
  return `topic '${image.topicById(topicId)?.name ?? topicId}'`;
}

/** Shortens a broker's message to what the metadata retains, without dividing a surrogate pair. */
export function retainedMessage(message: string): string {
  return message.slice(0, MESSAGE_CHARACTERS_MAX).replace(/\p{Cs}$/u, '');
}
