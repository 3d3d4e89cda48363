import { ByteReader } from '@milena/bytes';
import {
  alterPartitionRpc,
  brokerHeartbeatRpc,
  registerBrokerRpc,
  renewZookeeperSessionsRpc,
  streamZnodeWritesRpc,
  writeMarkersRpc,
  writeZnodesRpc,
  type Rpc,
  type TxnMarkerEntry,
} from '@milena/cluster-protocol';
import type { AlterPartitionProposal } from '@milena/controller';
import type { ControllerServer } from '@milena/controller-server';
import type { PartitionLog } from '@milena/log-store';
import { OFFSETS_TOPIC, type MetadataImage } from '@milena/metadata';
import type { TopicPartition } from '@milena/model';
import type { ServiceHost } from '@milena/platform';
import { OPERATION_IDS, readRequest, readRequestHeader } from '@milena/zookeeper';
import { bodyOf, requestPacket } from '@milena/zookeeper/testing';
import type { PortBug } from './planted-ports';

/** Plants a bug in a controller's service host by rewriting incoming requests. */
export function plantInServices(
  host: ServiceHost,
  controller: () => ControllerServer | undefined,
  bug: PortBug | undefined,
): ServiceHost {
  const image = (): MetadataImage | undefined => controller()?.latestImage();
  const znodeWrites = (change: (packet: Buffer) => Buffer): ServiceHost =>
    rewriting(host, streamZnodeWritesRpc, (call) => {
      const { clients } = writeZnodesRpc.decodeRequest(call.request);
      const changed = clients.map((client) => ({ ...client, packets: client.packets.map(change) }));
      return { ...call, request: writeZnodesRpc.encodeRequest({ clients: changed }) };
    });
  switch (bug) {
    case 'broker epochs are taken for current': {
      const current = <T extends { brokerId: number; brokerEpoch: number }>(request: T): T => {
        const brokerEpoch = image()?.broker(request.brokerId)?.epoch ?? request.brokerEpoch;
        return { ...request, brokerEpoch };
      };
      return rewriting(rewriting(host, brokerHeartbeatRpc, current), alterPartitionRpc, current);
    }
    case 'epochs of proposed members are not compared':
      return rewriting(host, alterPartitionRpc, (request) => ({
        ...request,
        topics: request.topics.map((topic) => ({ ...topic, partitions: topic.partitions.map(withoutBrokerEpochs) })),
      }));
    case 'restarts count as clean shutdowns':
      return rewriting(host, registerBrokerRpc, (request) => {
        const previousBrokerEpoch = image()?.broker(request.brokerId)?.epoch ?? request.previousBrokerEpoch;
        return { ...request, previousBrokerEpoch };
      });
    case 'signs of life are not heeded':
      return rewriting(host, renewZookeeperSessionsRpc, () => []);
    case 'versions of znodes are not compared':
      return znodeWrites(forAnyVersion);
    case 'numbers go on from the last znode that is there':
      return znodeWrites((packet) => numbered(packet, image()));
    default:
      return host;
  }
}

/**
 * Plants a bug in a broker's inter-broker service host by rewriting WriteTxnMarkers requests. The rewrite also disables
 * the broker's detection of markers that it has already written.
 */
export function plantInPeerServices(
  host: ServiceHost,
  logOf: (topicPartition: TopicPartition) => PartitionLog | undefined,
  bug: PortBug | undefined,
): ServiceHost {
  const markers = (change: (end: TxnMarkerEntry) => Partial<TxnMarkerEntry>): ServiceHost =>
    rewriting(host, writeMarkersRpc, (ends) => ends.map((end) => ({ ...end, decision: 0, ...change(end) })));
  switch (bug) {
    case 'markers end transactions of their own epoch':
      return markers(() => ({ endsEpoch: false }));
    case 'abort markers commit offsets':
      return markers(({ partitions: [place] }) => (place?.topic === OFFSETS_TOPIC ? { outcome: 'commit' } : {}));
    case 'aborts end whatever their producer has open':
      return markers(({ outcome, producerId, producerEpoch, partitions: [place] }) => {
        const log = place && logOf({ topic: place.topic, partition: place.partitions[0] ?? 0 });
        const present = log?.producer(producerId)?.epoch ?? -1;
        return outcome === 'abort' && present > producerEpoch ? { producerEpoch: present, endsEpoch: false } : {};
      });
    default:
      return host;
  }
}

function withoutBrokerEpochs(proposal: AlterPartitionProposal): AlterPartitionProposal {
  return { ...proposal, newIsr: proposal.newIsr.map((member) => ({ ...member, brokerEpoch: -1 })) };
}

function rewriting<Request, Response>(
  host: ServiceHost,
  rpc: Rpc<Request, Response>,
  change: (request: Request) => Request,
): ServiceHost {
  const rewritten = (bytes: Uint8Array): Buffer => Buffer.from(rpc.encodeRequest(change(rpc.decodeRequest(bytes))));
  return {
    stream: (method, accept) =>
      host.stream(method, (stream, context) => {
        const handlers = accept(stream, context);
        if (method !== rpc.method) return handlers;
        return {
          onMessage: (bytes) => handlers.onMessage(rewritten(bytes)),
          onClosed: (why) => handlers.onClosed(why),
        };
      }),
    unary: (method, handler) =>
      host.unary(method, (bytes, context) => {
        if (method !== rpc.method) return handler(bytes, context);
        return handler(rewritten(bytes), context);
      }),
  };
}

function forAnyVersion(packet: Buffer): Buffer {
  const { operationId } = readRequestHeader(new ByteReader(packet));
  if (operationId !== OPERATION_IDS.setData) return packet;
  const changed = Buffer.from(packet);
  changed.writeInt32BE(-1, changed.length - 4);
  return changed;
}

/** Rewrites a sequential create into a plain one whose number follows the highest existing sibling. */
function numbered(packet: Buffer, image: MetadataImage | undefined): Buffer {
  const reader = new ByteReader(packet);
  const { xid, operationId } = readRequestHeader(reader);
  const request = operationId === OPERATION_IDS.create ? readRequest('create', reader) : undefined;
  if (request?.operation !== 'create' || request.flags < 2) return packet;
  const siblings = image?.znodes.znode(request.path.slice(0, request.path.lastIndexOf('/')))?.children ?? [];
  const numbers = [...siblings].map((name) => Number(/\d{10}$/.exec(name)?.[0] ?? -1));
  const number = String(Math.max(-1, ...numbers) + 1).padStart(10, '0');
  return requestPacket(
    xid,
    'create',
    bodyOf.create(`${request.path}${number}`, request.flags - 2, { data: `${request.data}` }),
  );
}
