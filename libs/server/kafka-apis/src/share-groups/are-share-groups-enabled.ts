import { SHARE_VERSION_FEATURE } from '@milena/metadata';
import { errorCode } from '@milena/model';
import type { BrokerContext } from '../broker-context';

/** Whether share groups are enabled, that is, `share.version` is finalized above 0. */
export function areShareGroupsEnabled({ image }: Pick<BrokerContext, 'image'>): boolean {
  return image().featureLevel(SHARE_VERSION_FEATURE) > 0;
}

/** The error response of the share group APIs while share groups are disabled. */
export const SHARE_GROUPS_DISABLED = { errorCode: errorCode('UNSUPPORTED_VERSION') };
