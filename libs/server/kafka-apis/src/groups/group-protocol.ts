import { GROUP_VERSION_FEATURE, STREAMS_VERSION_FEATURE } from '@milena/metadata';
import type { BrokerContext } from '../broker-context';

/** The feature that must be finalized to enable each of the newer rebalance protocols. */
const FEATURES = { consumer: GROUP_VERSION_FEATURE, streams: STREAMS_VERSION_FEATURE };

/**
 * Whether a rebalance protocol is enabled: its feature must be finalized, and `group.coordinator.rebalance.protocols`
 * on this broker must list it.
 */
export function isRebalanceProtocolEnabled(protocol: keyof typeof FEATURES, { image, config }: BrokerContext): boolean {
  const isAllowed = config.server.list('group.coordinator.rebalance.protocols').includes(protocol);
  return isAllowed && image().featureLevel(FEATURES[protocol]) > 0;
}
