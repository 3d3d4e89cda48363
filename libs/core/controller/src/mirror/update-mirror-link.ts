import type { MetadataImage } from '@milena/metadata';
import { success } from '@milena/model';
import type { Decision } from '../decision';
import { linkSettingsError } from './link-settings-error';
import { findLink, singleDecision } from './mirror-decision';
import type { MirrorResponse, UpdateMirrorLinkRequest } from './mirror-requests';

/**
 * Replaces the settings of a link. Existing mirror topics stay mirrors, also if the link no longer selects them. Fails
 * with RESOURCE_NOT_FOUND, INVALID_UPDATE_VERSION if the link has changed, or INVALID_REQUEST.
 */
export function updateMirrorLink(
  image: MetadataImage,
  { linkId, linkVersion, settings, validateOnly }: UpdateMirrorLinkRequest,
): Decision<MirrorResponse> {
  const link = findLink(image, linkId, linkVersion);
  if (!link.ok) return singleDecision(link, validateOnly);
  const error = linkSettingsError(settings);
  if (error !== undefined) return singleDecision({ ok: false, error }, validateOnly);
  const record = { type: 'MirrorLinkRecord', ...link.value, version: linkVersion + 1, settings } as const;
  return singleDecision(success([record]), validateOnly);
}
