import { MalformedInput } from '@milena/bytes';
import {
  type Endpoint,
  errorCode,
  errorName,
  isSafeLong,
  NO_NODE,
  type Offset,
  type TimestampMs,
  timestampMs,
} from '@milena/model';
import type { KraftVersionRange, NodeEndpoint, ReplicaKey as WireReplicaKey } from '@milena/proto/raft/raft';
import {
  type KraftVersions,
  type ReplicaKey,
  replicaKey,
  type RaftResponseBase,
  type VoterChangeOutcome,
} from '@milena/raft';
import { hostFromWire, naturalFromWire, offsetFromWire, uuidFromWire } from '../wire-values';

/** Converts a replica key to message fields. An unknown directory id becomes the empty string. */
export function replicaKeyToWire(key: ReplicaKey): { id: number; directoryId: string } {
  return { id: key.id, directoryId: key.directoryId ?? '' };
}

/** Reads a required replica key. Throws MalformedInput if it is missing or invalid. */
export function replicaKeyFromWire(key: WireReplicaKey | undefined): ReplicaKey {
  if (key === undefined) throw new MalformedInput('a replica key is missing');
  const directoryId = key.directoryId === '' ? undefined : uuidFromWire(key.directoryId);
  return replicaKey(naturalFromWire(key.id, 'node id'), directoryId);
}

/** Converts an optional offset to its wire value, which is -1 if it is absent. */
export function optionalOffsetToWire(value: Offset | undefined): bigint {
  return value === undefined ? -1n : BigInt(value);
}

/**
 * Reads an optional high watermark as an object to spread, because exactOptionalPropertyTypes forbids an explicit
 * undefined.
 */
export function highWatermarkFromWire(value: bigint): { readonly highWatermark?: Offset } {
  return value === -1n ? {} : { highWatermark: offsetFromWire(value) };
}

/** Reads a timestamp in milliseconds; -1 means never. */
export function timestampFromWire(value: bigint): TimestampMs {
  if (value < -1n || !isSafeLong(value)) throw new MalformedInput(`invalid timestamp ${value}`);
  return timestampMs(Number(value));
}

/** Converts a node's endpoint to message fields. */
export function endpointToWire(nodeId: number, endpoint: Endpoint): { nodeId: number; host: string; port: number } {
  return { nodeId, host: endpoint.host, port: endpoint.port };
}

/** Reads a node's endpoint. Throws MalformedInput if the host or port is invalid. */
export function endpointFromWire({ host, port }: NodeEndpoint): Endpoint {
  if (port < 1 || port > 65535) throw new MalformedInput(`invalid port ${port}`);
  return { host: hostFromWire(host), port };
}

/** Reads a required endpoint. Throws MalformedInput if it is missing or invalid. */
export function requiredEndpointFromWire(endpoint: NodeEndpoint | undefined): Endpoint {
  if (endpoint === undefined) throw new MalformedInput('an endpoint is missing');
  return endpointFromWire(endpoint);
}

/** Reads an optional cluster id as an object to spread. */
export function clusterIdFromWire(clusterId: string): { readonly clusterId?: string } {
  return clusterId === '' ? {} : { clusterId };
}

/** Reads the levels of kraft.version that a replica supports. */
export function kraftVersionsFromWire(range: KraftVersionRange | undefined): KraftVersions {
  const { min, max } = range ?? { min: 0, max: 0 };
  if (min < 0 || max < min) throw new MalformedInput(`invalid kraft.version range from ${min} to ${max}`);
  return { min, max };
}

/** Converts the fields that all Raft responses share (error, epoch, leader) to message fields. */
export function responseHeaderToWire(facts: RaftResponseBase): {
  errorCode: number;
  epoch: number;
  leaderId: number;
  leaderEndpoint?: { nodeId: number; host: string; port: number };
} {
  const { leaderEndpoint, leaderId } = facts;
  return {
    errorCode: errorCode(facts.error),
    epoch: facts.epoch,
    leaderId,
    ...(leaderEndpoint === undefined ? {} : { leaderEndpoint: endpointToWire(leaderId, leaderEndpoint) }),
  };
}

/** Reads the fields that all Raft responses share (error, epoch, leader). */
export function responseHeaderFromWire(message: {
  readonly errorCode: number;
  readonly epoch: number;
  readonly leaderId: number;
  readonly leaderEndpoint?: NodeEndpoint | undefined;
}): RaftResponseBase {
  if (message.leaderId < NO_NODE) throw new MalformedInput(`invalid leader id ${message.leaderId}`);
  return {
    error: errorName(message.errorCode),
    epoch: naturalFromWire(message.epoch, 'epoch'),
    leaderId: message.leaderId,
    ...(message.leaderEndpoint === undefined ? {} : { leaderEndpoint: endpointFromWire(message.leaderEndpoint) }),
  };
}

/** Converts the response to a voter change to message fields. */
export function outcomeToWire(
  outcome: VoterChangeOutcome,
): ReturnType<typeof responseHeaderToWire> & { errorMessage: string } {
  return { ...responseHeaderToWire(outcome), errorMessage: outcome.message ?? '' };
}

/** Reads the fields of the response to a voter change. */
export function outcomeFromWire(
  message: Parameters<typeof responseHeaderFromWire>[0] & { readonly errorMessage: string },
): VoterChangeOutcome {
  const facts = responseHeaderFromWire(message);
  return message.errorMessage === '' ? facts : { ...facts, message: message.errorMessage };
}

/** Maximum length of a software version. The leader stores one for each of up to 10,000 replicas. */
const SOFTWARE_VERSION_CHARACTERS_MAX = 64;

/** The Milena version in a message; absent when the peer sent none. */
export function softwareVersionFromWire(text: string): { softwareVersion?: string } {
  return text === '' ? {} : { softwareVersion: text.slice(0, SOFTWARE_VERSION_CHARACTERS_MAX) };
}
