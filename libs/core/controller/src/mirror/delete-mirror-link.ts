import { isReadOnlyMirror, type MetadataImage } from '@milena/metadata';
import { failure, success } from '@milena/model';
import type { Decision } from '../decision';
import { findLink, singleDecision, topicLabel } from './mirror-decision';
import type { DeleteMirrorLinkRequest, MirrorResponse } from './mirror-requests';

/** Deletes a link. Fails with RESOURCE_NOT_FOUND, or with POLICY_VIOLATION while one of its topics is read-only. */
export function deleteMirrorLink(
  image: MetadataImage,
  { linkId, validateOnly }: DeleteMirrorLinkRequest,
): Decision<MirrorResponse> {
  const link = findLink(image, linkId);
  if (!link.ok) return singleDecision(link, validateOnly);
  const readOnly = image.mirrorTopicsOf(linkId).filter(isReadOnlyMirror);
  const [first] = readOnly;
  if (first === undefined) return singleDecision(success([{ type: 'RemoveMirrorLinkRecord', linkId }]), validateOnly);
  const message = `mirror link '${link.value.name}' has ${readOnly.length} read-only topic(s), such as ${topicLabel(image, first.topicId)}; promote them or fail them over, or pause the link and delete them`;
  return singleDecision(failure('POLICY_VIOLATION', message), validateOnly);
}
