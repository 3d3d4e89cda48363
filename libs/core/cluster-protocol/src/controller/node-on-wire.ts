import { MalformedInput } from '@milena/bytes';
import { securityProtocolOnWire, type BrokerListener } from '@milena/metadata';
import type { BrokerListener as WireListener } from '@milena/proto/controller/broker_lifecycle';
import { hostFromWire } from '../wire-values';

/** Reads a listener of a registering node. Throws MalformedInput if it is invalid. */
export function listenerFromWire({ name, host, port, securityProtocol }: WireListener): BrokerListener {
  if (port < 0 || port > 65535) throw new MalformedInput(`invalid port ${port}`);
  return { name, host: hostFromWire(host), port, securityProtocol: securityProtocolOnWire.fromWire(securityProtocol) };
}
