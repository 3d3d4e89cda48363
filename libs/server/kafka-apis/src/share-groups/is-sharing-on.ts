import { SHARE_VERSION_FEATURE } from '@milena/metadata';
import { errorCode } from '@milena/model';
import type { BrokerContext } from '../broker-context';

/** Whether the cluster has agreed on share groups. */
export function isSharingOn({ image }: Pick<BrokerContext, 'image'>): boolean {
  return image().featureLevel(SHARE_VERSION_FEATURE) > 0;
}

/** What is answered until it has. */
export const SHARING_IS_OFF = { errorCode: errorCode('UNSUPPORTED_VERSION') };
