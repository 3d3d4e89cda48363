import { readIndexRpc, renewZookeeperSessionsRpc, writeZnodesRpc, type Rpc } from '@milena/cluster-protocol';
import type { ActiveControllerChannel, CallSeries, ControllerCalls } from '@milena/controller-client';
import { decodeMetadataRecord, encodeMetadataRecord } from '@milena/metadata';
import { ZERO_OFFSET } from '@milena/model';
import type { RaftDriver } from '@milena/raft-driver';
import { OPERATION_IDS } from '@milena/zookeeper';
import type { ClientChannel, ZookeeperServer } from '@milena/zookeeper-server';
import { withMethods } from '../../with-methods';

/**
 * A bug planted in a port of a ZooKeeper shim. The production code is unchanged; the port alters inputs or outputs so
 * that the shim behaves as if it had the bug.
 */
export type ShimBug =
  /** Watches that are restored after a reconnect do not fire for changes made in the meantime. */
  | 'missed watch events are not sent'
  | 'events come behind the next reply'
  | 'events are sent twice'
  | 'writes are acknowledged before the tree has them'
  | 'nothing was committed before a sync'
  /** A shim keeps serving clients while the active controller expires their sessions. */
  | 'renewals count when they are sent'
  /** A slow call to the controller is retried, and the retry is not recognized as a duplicate. */
  | 'slow calls are sent again'
  /** The shim's tree retains the ephemeral znodes of a session that has ended. */
  | 'ends of sessions are not heard of';

type Accept = ZookeeperServer['accept'];
type SerialChannel = ActiveControllerChannel & CallSeries;

const OPERATION_AT = 4;
const RELATIVE_ZXID_AT = 8;
const EVENT_XID = -1;
const SLOW_MS = 30;

/** Plants a bug in a shim's client connections. */
export function plantInClients(accept: Accept, bug: ShimBug | undefined): Accept {
  switch (bug) {
    case 'missed watch events are not sent':
      return (channel) => {
        const client = accept(channel);
        return withMethods(client, { receive: (packet) => client.receive(withoutPast(packet)) });
      };
    case 'events come behind the next reply':
      return (channel) => accept(delayingEvents(channel));
    case 'events are sent twice':
      return (channel) => accept(withMethods(channel, { send: (packet) => sendTwice(channel, packet) }));
    default:
      return accept;
  }
}

/** Plants a bug in a shim's calls to the active controller. */
export function plantInCalls(channel: SerialChannel, bug: ShimBug | undefined): SerialChannel {
  switch (bug) {
    case 'writes are acknowledged before the tree has them':
      return rewritingResponses(channel, writeZnodesRpc, (response) => ({ ...response, zxid: 0 }));
    case 'nothing was committed before a sync':
      return rewritingResponses(channel, readIndexRpc, (response) => ({ ...response, readIndex: ZERO_OFFSET }));
    case 'renewals count when they are sent':
      return withCalls(channel, (calls) => (method, ...options) => {
        const response = calls.unary(method, ...options);
        if (method !== renewZookeeperSessionsRpc.method) return response;
        return Promise.resolve({ ok: true, value: Buffer.from(renewZookeeperSessionsRpc.encodeResponse([])) });
      });
    case 'slow calls are sent again':
      return withCalls(channel, (calls) => async (method, request, timeoutMs, trace) => {
        const outcome = await calls.unary(method, request, SLOW_MS, trace);
        return outcome.ok ? outcome : calls.unary(method, request, timeoutMs - SLOW_MS, trace);
      });
    default:
      return channel;
  }
}

/** Plants a bug in the metadata log from which a shim builds its tree. */
export function plantInFollowedLog(log: RaftDriver, bug: ShimBug | undefined): RaftDriver {
  if (bug !== 'ends of sessions are not heard of') return log;
  const nothing = encodeMetadataRecord({ type: 'NoOpRecord' });
  const received = (record: Buffer): Buffer =>
    decodeMetadataRecord(record).type === 'EndZookeeperSessionRecord' ? Buffer.from(nothing) : record;
  return withMethods(log, {
    subscribe: (listener) =>
      log.subscribe(
        withMethods(listener, {
          onCommitted: (batch) => listener.onCommitted({ ...batch, records: batch.records.map(received) }),
        }),
      ),
  });
}

/** Rewrites the responses of one RPC. */
function rewritingResponses<Request, Response>(
  channel: SerialChannel,
  rpc: Rpc<Request, Response>,
  change: (response: Response) => Response,
): SerialChannel {
  return withCalls(channel, (calls) => async (method, ...options) => {
    const outcome = await calls.unary(method, ...options);
    if (method !== rpc.method || !outcome.ok) return outcome;
    return { ok: true, value: Buffer.from(rpc.encodeResponse(change(rpc.decodeResponse(outcome.value)))) };
  });
}

/** Wraps every call of the channel, including those made through `series()`. */
function withCalls(
  channel: SerialChannel,
  change: (calls: ControllerCalls) => ControllerCalls['unary'],
): SerialChannel {
  return withMethods(channel, {
    unary: change(channel),
    series: () => ({ unary: change(channel.series()) }),
  });
}

/** Rewrites SetWatches as if the client had seen every zxid. */
function withoutPast(packet: Buffer): Buffer {
  // In a connect request this position holds the upper half of a zxid, which is zero.
  if (packet.readInt32BE(OPERATION_AT) !== OPERATION_IDS.setWatches) return packet;
  const changed = Buffer.from(packet);
  changed.writeBigInt64BE(BigInt(Number.MAX_SAFE_INTEGER), RELATIVE_ZXID_AT);
  return changed;
}

function isEvent(packet: Buffer): boolean {
  return packet.readInt32BE() === EVENT_XID;
}

function sendTwice(channel: ClientChannel, packet: Buffer): void {
  channel.send(packet);
  if (isEvent(packet)) channel.send(packet);
}

function delayingEvents(channel: ClientChannel): ClientChannel {
  const late: Buffer[] = [];
  return withMethods(channel, {
    send: (packet) => {
      if (isEvent(packet)) return void late.push(packet);
      channel.send(packet);
      for (const event of late.splice(0)) channel.send(event);
    },
  });
}
