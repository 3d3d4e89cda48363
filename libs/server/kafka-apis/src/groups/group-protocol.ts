import { GROUP_VERSION_FEATURE, STREAMS_VERSION_FEATURE } from '@milena/metadata';
import type { BrokerContext } from '../broker-context';

/** The feature that each newer protocol of groups waits for. */
const FEATURES = { consumer: GROUP_VERSION_FEATURE, streams: STREAMS_VERSION_FEATURE };

/** Whether groups may follow a protocol: both what the cluster has agreed on and this broker's own configuration have to allow it. */
export function isProtocolOn(protocol: keyof typeof FEATURES, { image, config }: BrokerContext): boolean {
  const isAllowed = config.server.list('group.coordinator.rebalance.protocols').includes(protocol);
  return isAllowed && image().featureLevel(FEATURES[protocol]) > 0;
}
