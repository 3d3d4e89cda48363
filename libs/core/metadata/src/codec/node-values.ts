import type { BrokerEndpoint, BrokerFeature } from '@milena/proto/metadata/records';
import type { BrokerListener, SupportedFeature } from '../broker-registration';
import { securityProtocolOnWire } from './wire-values';

type EndpointFields = Pick<BrokerEndpoint, 'name' | 'host' | 'port' | 'securityProtocol'>;
type FeatureFields = Pick<BrokerFeature, 'name' | 'minSupportedVersion' | 'maxSupportedVersion'>;

/** Converts a listener of a broker or controller to the fields of a protobuf BrokerEndpoint. */
export function listenerToWire({ name, host, port, securityProtocol }: BrokerListener): EndpointFields {
  return { name, host, port, securityProtocol: securityProtocolOnWire.toWire(securityProtocol) };
}

/** Converts a protobuf BrokerEndpoint to a listener. Throws MalformedInput for an unknown security protocol. */
export function listenerFromWire({ name, host, port, securityProtocol }: EndpointFields): BrokerListener {
  return { name, host, port, securityProtocol: securityProtocolOnWire.fromWire(securityProtocol) };
}

/** Converts a supported feature to the fields of a protobuf BrokerFeature. */
export function featureToWire({ name, minLevel, maxLevel }: SupportedFeature): FeatureFields {
  return { name, minSupportedVersion: minLevel, maxSupportedVersion: maxLevel };
}

/** Converts a protobuf BrokerFeature to a supported feature. */
export function featureFromWire({ name, minSupportedVersion, maxSupportedVersion }: FeatureFields): SupportedFeature {
  return { name, minLevel: minSupportedVersion, maxLevel: maxSupportedVersion };
}
