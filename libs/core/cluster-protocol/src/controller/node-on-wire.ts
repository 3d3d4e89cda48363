import { MalformedInput } from '@milena/bytes';
import { securityProtocolOnWire, type BrokerListener, type SupportedFeature } from '@milena/metadata';
import type { BrokerListener as WireListener, SupportedFeature as WireFeature } from '@milena/proto';
import { hostFromWire } from '../wire-values';

/** Converts a listener of a registering node to message fields. */
export function listenerToWire({ name, host, port, securityProtocol }: BrokerListener) {
  return { name, host, port, securityProtocol: securityProtocolOnWire.toWire(securityProtocol) };
}

/** Reads a listener of a registering node. Throws MalformedInput if it is invalid. */
export function listenerFromWire({ name, host, port, securityProtocol }: WireListener): BrokerListener {
  if (port < 0 || port > 65535) throw new MalformedInput(`invalid port ${port}`);
  return { name, host: hostFromWire(host), port, securityProtocol: securityProtocolOnWire.fromWire(securityProtocol) };
}

/** Converts the range of levels that a node supports for a feature to message fields. */
export function featureToWire({ name, minLevel, maxLevel }: SupportedFeature) {
  return { name, minSupportedVersion: minLevel, maxSupportedVersion: maxLevel };
}

/** Reads the range of levels that a node supports for a feature. */
export function featureFromWire({ name, minSupportedVersion, maxSupportedVersion }: WireFeature): SupportedFeature {
  return { name, minLevel: minSupportedVersion, maxLevel: maxSupportedVersion };
}
