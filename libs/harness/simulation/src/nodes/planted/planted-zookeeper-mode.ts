import { ByteReader } from '@milena/bytes';
import { leaderAndIsrRpc, stopReplicaRpc, updateMetadataRpc } from '@milena/cluster-protocol';
import type { PartitionRecord } from '@milena/metadata';
import type { Uuid } from '@milena/model';
import type { PacketConnector, ServiceHost } from '@milena/platform';
import { OPERATION_IDS, readRequest, readRequestHeader, type TransactionStep } from '@milena/zookeeper';
import { bodyOf, requestPacket } from '@milena/zookeeper/testing';
import { TOPICS_PATH, type PushRequest } from '@milena/zookeeper-controller';

/**
 * A bug planted in a port of a broker in ZooKeeper mode. The production code is unchanged; the port alters inputs or
 * outputs so that the broker behaves as if it had the bug.
 */
export type ZookeeperModeBug =
  /** The controller's multi requests check neither the version of /controller_epoch nor that of their counter. */
  | 'the epoch is not checked'
  /** Znodes are written without checking their version. */
  | 'writes have no condition'
  | 'watch events are dropped'
  /** Of two LeaderAndIsr requests, the older one is applied last. */
  | 'the former leader comes last'
  /** StopReplica for a deleted topic arrives again and is applied to the new topic of the same name. */
  | 'replicas are stopped by name';

const OPERATION_AT = 4;
const EVENT_XID = -1;
const ANY_VERSION = -1;

/** Plants a bug in a broker's connection to ZooKeeper. */
export function plantInPackets(connector: PacketConnector, bug: ZookeeperModeBug | undefined): PacketConnector {
  const sent = bug === undefined ? undefined : SENT[bug];
  if (sent === undefined && bug !== 'watch events are dropped') return connector;
  return {
    connect(endpoint, handlers) {
      const connection = connector.connect(endpoint, {
        onOpen: () => handlers.onOpen(),
        onPacket: (packet) => {
          if (bug !== 'watch events are dropped' || packet.readInt32BE() !== EVENT_XID) handlers.onPacket(packet);
        },
        onClosed: (reason) => handlers.onClosed(reason),
      });
      return {
        send: (packet) => connection.send(sent === undefined ? packet : withSteps(packet, sent)),
        close: () => connection.close(),
      };
    },
  };
}

/** How each bug rewrites the operations of a multi request. */
const SENT: { readonly [Bug in ZookeeperModeBug]?: (step: TransactionStep) => TransactionStep } = {
  'the epoch is not checked': (step) =>
    step.operation === 'check' || (step.operation === 'setData' && step.path === TOPICS_PATH)
      ? { ...step, version: ANY_VERSION }
      : step,
  'writes have no condition': (step) => (step.operation === 'setData' ? { ...step, version: ANY_VERSION } : step),
};

function withSteps(packet: Buffer, change: (step: TransactionStep) => TransactionStep): Buffer {
  // In a connect request this position holds the upper half of a zxid, which is zero.
  if (packet.readInt32BE(OPERATION_AT) !== OPERATION_IDS.multi) return packet;
  const reader = new ByteReader(packet);
  const { xid } = readRequestHeader(reader);
  const request = readRequest('multi', reader);
  if (request.operation !== 'multi') return packet;
  return requestPacket(xid, 'multi', bodyOf.multi(request.steps.map(change)));
}

/** Plants a bug in a broker's service host by rewriting the controller's metadata requests. */
export function plantInPushes(host: ServiceHost, bug: ZookeeperModeBug | undefined): ServiceHost {
  const change =
    bug === 'the former leader comes last'
      ? lateLeaders()
      : bug === 'replicas are stopped by name'
        ? replicasStoppedByName()
        : undefined;
  if (change === undefined) return host;
  return {
    stream: (method, accept) => host.stream(method, accept),
    unary: (method, handler) => {
      const rpc = [leaderAndIsrRpc, updateMetadataRpc, stopReplicaRpc].find((each) => each.method === method);
      host.unary(method, (bytes, context) => {
        if (rpc === undefined) return handler(bytes, context);
        return handler(Buffer.from(rpc.encodeRequest(change(rpc.decodeRequest(bytes)))), context);
      });
    },
  };
}

/** Replaces each incremental partition update with the previous state of that partition. */
function lateLeaders(): (request: PushRequest) => PushRequest {
  const reported = new Map<string, PartitionRecord>();
  return (request) => {
    const records = request.records.map((record) => {
      if (record.type !== 'PartitionRecord') return record;
      const key = `${record.topicId}-${record.partitionId}`;
      const former = reported.get(key) ?? record;
      reported.set(key, record);
      return request.isFull ? record : { ...former, partitionEpoch: record.partitionEpoch };
    });
    return { ...request, records };
  };
}

/**
 * Removes a re-created topic. The removal replaces the next request, so that the broker gets no more records than the
 * controller's metadata has.
 */
function replicasStoppedByName(): (request: PushRequest) => PushRequest {
  const names = new Map<Uuid, string>();
  const stopped = new Set<string>();
  /** Topics that were removed in this way. Later records about them are dropped. */
  const gone = new Set<Uuid>();
  let due: Uuid | undefined;
  return (request) => {
    const topicId = due;
    due = undefined;
    if (request.isFull) gone.clear();
    for (const record of request.records) {
      if (record.type === 'RemoveTopicRecord') stopped.add(names.get(record.topicId) ?? '');
      if (record.type !== 'TopicRecord') continue;
      names.set(record.topicId, record.name);
      if (stopped.delete(record.name)) due = record.topicId;
    }
    if (topicId === undefined || request.isFull || request.records.length === 0) {
      return {
        ...request,
        records: request.records.filter((record) => !('topicId' in record && gone.has(record.topicId))),
      };
    }
    gone.add(topicId);
    return { ...request, records: [{ type: 'RemoveTopicRecord', topicId }] };
  };
}
