import { MalformedInput } from '@milena/bytes';
import type {
  ClientReplies,
  ClientWrites,
  SessionState,
  WriteZnodesRequest,
  WriteZnodesResponse,
} from '@milena/zookeeper';
import { ControllerService } from '@milena/proto/controller/controller';
import {
  WriteZnodesRequestSchema,
  WriteZnodesResponseSchema,
  ZookeeperClientReplies_SessionState as ZookeeperClientRepliesSessionState,
  type ZookeeperClientReplies,
  type ZookeeperClientWrites,
} from '@milena/proto/controller/znodes';
import { offsetFromWire } from '../wire-values';
import { defineRpc } from '../rpc';
import { attachedFromWire, attachedToWire } from './attach-zookeeper-session-rpc';

const STATES: Readonly<Record<SessionState, ZookeeperClientRepliesSessionState>> = {
  live: ZookeeperClientRepliesSessionState.LIVE,
  expired: ZookeeperClientRepliesSessionState.EXPIRED,
  moved: ZookeeperClientRepliesSessionState.MOVED,
};

/**
 * One call on a StreamZnodeWrites stream, without the envelope of `streamZnodeWritesRpc`. It executes the write requests
 * of ZooKeeper clients, which it carries as ZooKeeper protocol packets.
 */
export const writeZnodesRpc = defineRpc(
  { ...ControllerService.method.streamZnodeWrites, input: WriteZnodesRequestSchema, output: WriteZnodesResponseSchema },
  {
    toWire: ({ clients, ...chroot }: WriteZnodesRequest) => ({ clients: clients.map(writesToWire), ...chroot }),
    fromWire: ({ clients, kafkaChroot }): WriteZnodesRequest => ({
      clients: clients.map(writesFromWire),
      ...(kafkaChroot === undefined ? {} : { kafkaChroot }),
    }),
  },
  {
    toWire: ({ clients, zxid }: WriteZnodesResponse) => ({ clients: clients.map(repliesToWire), zxid: BigInt(zxid) }),
    fromWire: ({ clients, zxid }): WriteZnodesResponse => ({
      clients: clients.map(repliesFromWire),
      zxid: offsetFromWire(zxid),
    }),
  },
);

function writesToWire({ session, identities, packets }: ClientWrites) {
  return {
    session: attachedToWire(session),
    identities: identities.map(({ scheme, user }) => ({ scheme, id: user })),
    packets: [...packets],
  };
}

function writesFromWire({ session, identities, packets }: ZookeeperClientWrites): ClientWrites {
  if (session === undefined) throw new MalformedInput('the session of a znode write is missing');
  return {
    session: attachedFromWire(session),
    identities: identities.map(({ scheme, id }) => ({ scheme, user: id })),
    packets: packets.map(asBuffer),
  };
}

function repliesToWire({ sessionState, packets }: ClientReplies) {
  return { sessionState: STATES[sessionState], packets: [...packets] };
}

function repliesFromWire({ sessionState, packets }: ZookeeperClientReplies): ClientReplies {
  return { sessionState: stateFromWire(sessionState), packets: packets.map(asBuffer) };
}

function stateFromWire(state: ZookeeperClientRepliesSessionState): SessionState {
  for (const [name, value] of Object.entries(STATES)) if (value === state) return name as SessionState;
  throw new MalformedInput(`unknown session state ${state}`);
}

function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
